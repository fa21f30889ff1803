//! Library items that have moved are still available at their former paths; see
//! `docs/development/library.md`.

use std::any::TypeId;
use storescope::{broker, brokers, contents, evidence, report, rocketmq};

/// This module does not compile if an alias is removed.
#[allow(unused_imports, reason = "the imports are the test")]
mod imports {
    use storescope::brokers::filter::{Filter as _, Only as _, RecordBytes as _, Word as _};
    use storescope::brokers::rows::{
        At as _, Batch as _, BatchRecord as _, Beginning as _, EntryRow as _, FetchAsked as _,
        FetchFrom as _, Fetched as _, FileLookUp as _, Found as _, KeyAsked as _, Known as _,
        Link as _, List as _, LookUp as _, Looked as _, Means as _, Message as _, MessageRow as _,
        OpenMessage as _, Part as _, Piece as _, Pull as _, PullAsked as _, Pulled as _,
        ReadTo as _, RowFate as _, Slot as _, Target as _, What as _, Why as _,
    };
    use storescope::brokers::{
        Asked as _, BadRequest as _, BrokerConf as _, Record as _, RecordKind as _, Recovered as _,
        check_with as _,
    };
    use storescope::kafka::audit::audit as _;
    use storescope::kafka::dump::{dump as _, each_batch as _};
    use storescope::kafka::entries::{each as _, list as _, list_of as _};
    use storescope::kafka::inspect::{
        as_directory as _, fields as _, looks_like as _, looks_like_partition as _, records as _,
    };
    use storescope::kafka::look_up::fetch as _;
    use storescope::kafka::narrow::narrow as _;
    use storescope::kafka::options::BadSetting as _;
    use storescope::kafka::records::{open as _, search as _};
    use storescope::kafka::{FAMILY as _, recover_without as _};
    use storescope::protocol::Seen as _;
    use storescope::recovery::map::LogRange as _;
    use storescope::recovery::trace::{Fact as _, Facts as _};
    use storescope::report::inputs::{Input as _, digest as _};
    use storescope::rocketmq::beside::{
        Beside as _, dledger_has_entries as _, findings as _, queues_are_in_rocksdb as _,
    };
    use storescope::rocketmq::broker_conf::{BrokerConf as _, find as _, properties as _};
    use storescope::rocketmq::check_message::{
        Bad as _, Buffer as _, Check as _, Checked as _, NeedMore as _, SCHEDULE_TOPIC as _,
        check_message as _,
    };
    use storescope::rocketmq::delay_levels::DelayLevels as _;
    use storescope::rocketmq::dispatch_request::{DispatchRequest as _, Properties as _};
    use storescope::rocketmq::entries::{each as _, list as _, list_of as _};
    use storescope::rocketmq::inspect::{fields as _, options_of as _, records as _};
    use storescope::rocketmq::layout::{
        Layout as _, QueueKey as _, Role as _, abort_backup_file as _, abort_file as _,
        checkpoint_file as _, commit_log_dir as _, consume_queue_dir as _, delay_offset_file as _,
        file_name as _, index_dir as _, lock_file as _,
    };
    use storescope::rocketmq::log_roots::{SETTING as _, join as _, root_of as _};
    use storescope::rocketmq::look_up::{look_up as _, pull as _};
    use storescope::rocketmq::messages::{dump as _, each as _, open as _, search as _};
    use storescope::rocketmq::narrow::narrow as _;
    use storescope::rocketmq::options::BadSetting as _;
    use storescope::rocketmq::place_loose::place as _;
    use storescope::rocketmq::reject::Reject as _;
    use storescope::rocketmq::rules::InForce as _;
    use storescope::rocketmq::validate::validate as _;
    use storescope::rocketmq::{
        CONFIRM_OFFSET as _, FAMILY as _, INDEX_MSG_TIMESTAMP as _, LOGICS_MSG_TIMESTAMP as _,
        MAX_OFFSET as _, MAX_PHY_OFFSET_OF_CONSUME_QUEUE as _, MIN_OFFSET as _,
        PHYSIC_MSG_TIMESTAMP as _, PROCESS_OFFSET as _, REPUT_FROM_OFFSET as _, moments as _,
        recover_without as _,
    };
    use storescope::view_model::magnifier::Known as _;
    use storescope::what_if::Edit as _;
    use storescope::what_if::logs::{Held as _, LogPair as _};
}

#[test]
fn a_former_path_names_the_same_type_as_the_current_one() {
    fn assert_same<A: 'static, B: 'static>() {
        assert_eq!(TypeId::of::<A>(), TypeId::of::<B>());
    }
    assert_same::<brokers::Asked, broker::Asked>();
    assert_same::<brokers::Recovered, broker::Recovered>();
    assert_same::<brokers::rows::Known, contents::rows::AfterStart>();
    assert_same::<rocketmq::broker_conf::BrokerConf, broker::BrokerConf>();
    assert_same::<report::inputs::Input, evidence::inputs::Input>();
}
