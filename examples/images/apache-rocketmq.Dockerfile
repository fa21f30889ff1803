# apache/rocketmq with storescope guard. See docs/guard-deployment.md.
ARG BASE
FROM $BASE
USER root
COPY --chmod=755 storescope images/storescope-guard.sh images/patch-script.sh /usr/local/bin/
COPY --chmod=755 check-replicas/rocketmq.sh /usr/local/bin/check-replicas
RUN storescope --version
RUN patch-script.sh "$ROCKETMQ_HOME/bin/mqbroker" \
    'sh ${ROCKETMQ_HOME}/bin/runbroker.sh' \
    'exec storescope-guard.sh sh ${ROCKETMQ_HOME}/bin/runbroker.sh'
# With exec in both scripts, Java becomes process 1 and receives SIGTERM.
RUN patch-script.sh "$ROCKETMQ_HOME/bin/runbroker.sh" '$JAVA ' 'exec $JAVA '
# A new volume on this folder inherits its owner.
RUN install -d -o rocketmq /home/rocketmq/undo
ENV GUARD_REPAIR=/home/rocketmq/undo
USER rocketmq
