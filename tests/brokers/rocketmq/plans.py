#!/usr/bin/env python3
"""Holds `storescope plan` against the real broker: does what it advises come out as it says, and can one go on with it?

    plans.py --bin target/release/storescope [CASES...] [--only GLOB]... [--sample N] [--seed N] [--least PERCENT]

Each plan is carried out on a copy, the real broker is started on it, clients pull every queue, new messages are taken, and it is stopped
and started again (`run.sh RELEASE serve-all`, class `Serve`). It must start exactly if the plan says so, lose as many messages as the plan
says, hold up consumers only where the plan says so, and give those that had read all as many messages a second time as the plan says. A
message is lost if no queue unit leads to it or it is not as it was stored; it counts where the store as it was found still tells of it.

More is asked of the first plan that needs nothing from elsewhere: no other loses less, clients get every message that it saves and can
decode each pull, the broker takes new messages, and neither a second start nor one after a crash loses anything.

Without CASES these are the project's own; else a folder with those that `run.sh RELEASE corpus CASES/RELEASE fuzz FROM TO` made. Prints
what differs; by kind of damage how many of the whole messages that the plain start loses are saved; and last: N passed, M failed. Fails
too if fewer than --least in a hundred are saved.
"""
import argparse, collections, fnmatch, gzip, json, pathlib, random, shutil, struct, subprocess, sys, tempfile, zlib
from concurrent.futures import ThreadPoolExecutor

here = pathlib.Path(__file__).resolve().parent
sys.path.append(str(here.parent))
from plan_steps import carry_out

FILLER = 2147483647
MAGICS = b"\xda\xa3\x20\xa7", b"\xda\xa3\x20\xab"
# Settings, by the words that run.sh takes for them. A plan that sets another one cannot be tried.
GEOMETRY = {"mappedFileSizeCommitLog": "cl", "maxHashSlotNum": "slots", "maxIndexNum": "idx", "checkCRCOnRecover": "crc",
            "messageIndexEnable": "indexEnable", "messageIndexSafe": "indexSafe", "duplicationEnable": "dup",
            "forceVerifyPropCRC": "propCrc", "commitLogRecoverMaxNum": "recoverMax", "messageDelayLevel": "delayLevels",
            "checkCommitLogOffsetOnRecover": "checkOffset", "mappedFileSizeConsumeQueueExt": "ext"}
# These say the same as another one, or how the harness runs.
IMPLIED = {"mappedFileSizeConsumeQueue", "enabledAppendPropCRC", "flushDiskTypeOnRecover", "enableConsumeQueueExt"}

# `name`: topic, queue, offset there; `place`: topic, queue, offset in the log.
Message = collections.namedtuple("Message", "name place size body body_len body_crc")


def undamaged(path):
    """The messages of the stores that nothing was done to, by release, seed and base."""
    bases, now, in_head = {}, [], False
    for line in gzip.open(path, "rt"):
        words = line.split()
        if words[0] == "=":
            now = now + [tuple(words[1:])] if in_head else [tuple(words[1:])]
            in_head = True
            continue
        in_head = False
        queue, offset, place, *rest = map(int, words[1:])
        for base in now:
            bases.setdefault(base, []).append(Message((words[0], queue, offset), (words[0], queue, place), *rest))
    return bases


class Files:
    """What the bytes of a store tell, whoever reads them."""

    def __init__(self, store, by_name=True):
        """Not `by_name`: a file of the log is the one that its first message says."""
        self.log = {int(path.name): path.read_bytes() for path in (store / "commitlog").glob("*") if path.name.isdigit()}
        for start, data in [] if by_name else list(self.log.items()):
            told = int.from_bytes(data[28:36]) if data[4:8] in MAGICS else start
            if told not in self.log and told % len(data) == 0:
                self.log[told] = self.log.pop(start)
        self.units = set()
        # By topic and queue: where it ends, and where in the log its last message stands.
        self.ends = {}
        for path in sorted((store / "consumequeue").glob("*/*/*")):
            data = path.read_bytes()
            queue = path.parent.parent.name, int(path.parent.name)
            _, last = self.ends.get(queue, (0, -1))
            for at in range(0, len(data) - 19, 20):
                offset, size, _ = struct.unpack_from(">qiq", data, at)
                if 0 < size != FILLER:
                    self.units.add((*queue, offset))
                    last = offset
            if path.name.isdigit():
                self.ends[queue] = (int(path.name) + len(data.rstrip(b"\0")) + 19) // 20, last

    def bytes(self, message):
        place = message.place[2]
        # Where files overlap the broker takes the first.
        start = min((start for start, data in self.log.items() if start <= place < start + len(data)), default=place)
        return self.log.get(start, b"")[place - start :][: message.size]

    def record(self, message):
        """None: nothing of it; False: its head; True: as it was stored."""
        record = self.bytes(message)
        if len(record) < 8 or record[:4] != message.size.to_bytes(4, "big") or record[4:8] not in MAGICS:
            return None
        length, body = record[message.body - 4 : message.body], record[message.body :][: message.body_len]
        is_whole = len(record) == message.size and length == message.body_len.to_bytes(4, "big")
        return is_whole and (not body or zlib.crc32(body) & 0x7FFFFFFF == message.body_crc)

    def is_whole(self, message):
        """With what stands behind its body and topic: without properties it is not as it was stored."""
        behind_topic = message.body + message.body_len + len(message.name[0]) + 1
        return bool(self.record(message)) and any(self.bytes(message)[behind_topic:])

    def tells_of(self, messages):
        """Those up to the last of each queue of which anything is left: behind it nothing says how many there were."""
        last = {}
        for message in messages:
            if self.record(message) is not None or message.place in self.units:
                last[message.name[:2]] = max(last.get(message.name[:2], -1), message.name[2])
        first = min(self.log, default=0)
        return [m for m in messages if m.place[2] >= first and m.name[2] <= last.get(m.name[:2], -1)]


def word(value):
    return str(value).lower() if isinstance(value, bool) else str(value)


def geometry(settings):
    unknown = settings.keys() - GEOMETRY.keys() - IMPLIED
    if unknown:
        raise ValueError(f"run.sh cannot set {', '.join(unknown)}: teach it (src/main/oracle/Geometry.java)")
    words = [f"{short}={word(settings[name])}" for name, short in GEOMETRY.items() if name in settings]
    return [*words, f"cqUnits={int(settings['mappedFileSizeConsumeQueue']) // 20}"]


class Case:
    """A damaged store, its plans, and what the real broker makes of each."""

    def __init__(self, folder, messages, scratch):
        self.folder, self.name, self.release = folder, f"{folder.parent.name}/{folder.name}", folder.parent.name
        self.messages, self.scratch = messages, scratch / self.name
        self.jobs, self.tried, self.why, self.whole, self.saved = [], [], None, 0, 0

    def plan(self, binary):
        about = json.loads((self.folder / "case.json").read_text())
        store = self.scratch / "store"
        store.mkdir(parents=True)
        packed = self.folder.parent / about.get("storeOf", self.folder.name)
        subprocess.run(["tar", "-xf", next(packed.glob("store.tar.*")), "-C", store], check=True)
        found = Files(store, by_name=False)
        self.told = found.tells_of(self.messages)
        self.is_whole = {m.name for m in self.told if found.is_whole(m)}
        # Groups whose positions are known are another matter.
        self.had_read = {} if (store / "config").exists() else found.ends
        had = self.scratch / "had-read"
        had.write_text("".join(f"{topic}\t{queue}\t{end}\t{last}\n" for (topic, queue), (end, last) in self.had_read.items()
                               if not topic.startswith("SCHEDULE_TOPIC")))
        settings = about["geometry"]
        given = [part for name in settings if name != "flushDiskTypeOnRecover" for part in ("--set", f"{name}={word(settings[name])}")]
        call = [binary, "plan", store, "--json", "--broker", "rocketmq-" + self.release, *given]
        done = subprocess.run(call, capture_output=True, text=True)
        if not done.stdout.startswith("{"):
            self.why = f"no plans, exit {done.returncode}: {done.stderr[:200]!r}"
            return
        for number, plan in enumerate(json.loads(done.stdout)["plans"], 1):
            copy, answer = self.scratch / f"plan-{number}", self.scratch / f"plan-{number}.json"
            shutil.copytree(store, copy)
            changed = carry_out(plan["steps"], copy)
            if changed is not None:
                self.jobs.append("\t".join([str(copy), str(answer), str(had), *geometry(settings | changed)]))
                self.tried.append((number, plan, copy, answer))

    def judge(self):
        """Why the plans fail, if they do."""
        lost_by, first = {}, None
        for number, plan, copy, answer in self.tried:
            if not answer.exists():
                return f"plan {number}: the harness failed"
            really, expect = json.loads(answer.read_text()), plan["expect"]
            if really["starts"] != expect["starts"]:
                return f"plan {number} says starts: {expect['starts']}, the real broker: {really['starts']}"
            if really["starts"]:
                stands = Files(copy)
                reached = {tuple(name.rsplit("/", 2)) for name in really["reached"]}
                lives = {m.name: m for m in self.told if tuple(map(str, m.place)) in reached and stands.record(m)}
            else:
                lives = {}
            lost_by[number] = {m.name for m in self.told} - lives.keys()
            if really.get("blockedPulls") and not expect["blocking"]:
                return f"plan {number} tells of nothing in a consumer's way, and a client cannot decode {really['blockedPulls'][:2]}"
            if self.had_read and really["starts"] and expect["goesOn"] and really["twice"] != expect["deliveredTwice"]:
                return f"plan {number} says {expect['deliveredTwice']} delivered twice, the real broker {really['twice']}"
            if not plan["steps"]:
                self.whole = len(lost_by[number] & self.is_whole)
                plainly = lost_by[number]
            if really["starts"] and first is None:
                first = number, really, lives
        if first is None:
            return f"no plan starts, and {self.whole} whole messages are out of reach" if self.whole else None
        number, really, lives = first
        self.saved = len(plainly & self.is_whole & lives.keys())
        for other, plan, _, _ in self.tried:
            if plan["expect"]["starts"] and len(lost_by[other]) != plan["expect"]["lost"]:
                return f"plan {other} says {plan['expect']['lost']} lost, the real broker loses {len(lost_by[other])}"
            if len(lost_by[other]) < len(lost_by[number]):
                return f"plan {number} loses {len(lost_by[number])}, plan {other} {len(lost_by[other])}"
        return self.goes_on(really, lives)

    def goes_on(self, really, lives):
        served = {tuple(name.rsplit("/", 2)) for name in really["served"]}
        unserved = [name for name, m in lives.items() if tuple(map(str, m.place)) not in served]
        if really["blockedPulls"]:
            return f"after the first plan a client cannot decode a pull: {really['blockedPulls'][:2]}"
        if unserved:
            return f"after the first plan {len(unserved)} messages are saved and not served: {sorted(unserved)[:3]}"
        if any(status != "PUT_OK" for status in really["put"]) or really["newServed"] != len(really["put"]):
            return f"after the first plan new messages: {really['put']}, {really['newServed']} served"
        if not really["startsAgain"]:
            return "after the first plan there is no second start"
        if really["lostBySecondStart"]:
            return f"after the first plan a second start loses {really['lostBySecondStart'][:3]}"
        if really["lostByCrash"]:
            return f"after the first plan a crash loses {len(really['lostByCrash'])}: {really['lostByCrash'][:3]}"
        return None


def main():
    ask = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ask.add_argument("cases", nargs="*", type=pathlib.Path, default=[here.parents[1] / "cases/rocketmq"])
    ask.add_argument("--bin", required=True), ask.add_argument("--only", action="append")
    ask.add_argument("--sample", type=int, default=40), ask.add_argument("--seed", type=int, default=random.randrange(10**6))
    ask.add_argument("--least", type=float, default=95, help="whole messages saved, in a hundred")
    asked = ask.parse_args()
    with tempfile.TemporaryDirectory() as scratch:
        cases = []
        for corpus in asked.cases:
            known = {}
            for path in corpus.glob("**/undamaged.txt.gz"):
                known |= undamaged(path)
            for path in sorted(corpus.glob("[0-9]*/*/case.json")):
                about = json.loads(path.read_text())
                messages = known.get((about["version"], str(about["baseSeed"]), about["base"]))
                label = f"{path.parent.parent.name}/{path.parent.name}"
                if messages and any(fnmatch.fnmatch(label, only) for only in asked.only or ["*"]):
                    cases.append(Case(path.parent, messages, pathlib.Path(scratch)))
        cases = random.Random(asked.seed).sample(cases, min(asked.sample, len(cases)))
        print(f"{len(cases)} cases, --seed {asked.seed}", flush=True)
        with ThreadPoolExecutor(2) as pool:
            list(pool.map(lambda case: case.plan(asked.bin), cases))
        for release in sorted({case.release for case in cases}):
            jobs = [job for case in cases if case.release == release for job in case.jobs]
            # What stopped brokers leave in memory adds up, so that no JVM gets too many.
            for some in (jobs[first : first + 80] for first in range(0, len(jobs), 80)):
                # What is wrong comes on standard error; the brokers' own logs say more than anybody reads.
                subprocess.run([here / "run.sh", release, "serve-all"], input="\n".join(some), text=True, stdout=subprocess.DEVNULL)
        for case in cases:
            case.why = case.why or case.judge()
    kinds = {}
    for case in cases:
        if case.why:
            print(f"{case.name}: {case.why}")
        kind = case.folder.name.removeprefix("crash-").removeprefix("clean-").split("-0")[0]
        kind = "random" if kind.startswith("fuzz") else kind
        whole, saved = kinds.get(kind, (0, 0))
        kinds[kind] = whole + case.whole, saved + case.saved
    for kind, (whole, saved) in sorted(kinds.items()):
        if whole:
            print(f"{kind:32} saved {saved} of {whole}")
    whole, saved = (sum(kind[part] for kind in kinds.values()) for part in (0, 1))
    share = 100 * saved / whole if whole else 100
    failed = sum(case.why is not None for case in cases)
    print(f"whole messages that the plain start loses: {whole}, saved by the first plans: {saved} ({share:.1f} in a hundred)")
    print(f"{len(cases) - failed} passed, {failed} failed")
    sys.exit(failed > 0 or not cases or share < asked.least)


if __name__ == "__main__":
    main()
