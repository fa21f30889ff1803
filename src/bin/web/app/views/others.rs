//! The simulations beside the one that is shown: other versions, plans, scripts and the user's own edits. They run one at a time, in
//! workers, so that the page stays responsive. This module tracks which of them are done, running or waiting.

use super::ViewProps;
use crate::app::state::{Ask, Compare, Compared, Loaded, Shared};
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use storescope::protocol::{Answer, Question};
use storescope::recovery::outcome::EndKind;
use storescope::recovery::plan::{Plan, Remedy};
use storescope::report::script::Script;
use storescope::view_model::release_chips::{self, Other};
use storescope::view_model::side_by_side::Beside;
use storescope::what_if::WhatIf;
use yew::Callback;

/// Each start reads the store once more. Of larger ones only where a person asks for it.
const AT_ONCE: u64 = 256 << 20;

pub enum Msg {
    /// Every release that the files allow, and every later one.
    All,
    /// One of them, as it is asked for.
    One(String),
    /// Ways to start that lose less.
    Plans,
    /// A plan's script, by the plan's number.
    Script(usize),
    /// The store as a plan makes it, by the plan's number.
    Archive(usize),
    /// What may be done to a copy, for a person to choose from.
    Remedies,
    /// What a person chose.
    WhatIf(Box<WhatIf>),
    Heard(Compared),
    Stop,
}

/// A release that was run, or why it could not be.
pub type Ran = Result<Shared<Beside>, String>;

#[derive(Clone, Default, PartialEq)]
pub struct Others {
    /// Once they are known: by name, oldest first, those with the same rules together.
    pub courses: Vec<Vec<String>>,
    /// By the release as it is asked for.
    pub known: BTreeMap<String, Ran>,
    pub plans: Option<Result<Shared<Vec<Plan>>, String>>,
    /// By the plan's number.
    pub scripts: BTreeMap<usize, Result<Shared<(Script, String)>, String>>,
    /// Addresses to save from, by the plan's number. They end with the worker.
    pub archives: BTreeMap<usize, Result<String, String>>,
    pub remedies: Option<Result<Shared<Vec<Remedy>>, String>>,
    /// What a person tried last.
    pub tried: Option<(WhatIf, Ran)>,
    pub runs: Option<Run>,
    waiting: VecDeque<Run>,
    /// A person did not want to wait.
    pub is_stopped: bool,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Run {
    /// Finding which ones there are.
    Courses,
    Release(String),
    Plans,
    Script(usize),
    Archive(usize),
    Remedies,
    WhatIf(Box<WhatIf>),
}

impl Others {
    pub fn idle(is_stopped: bool) -> Self {
        Self {
            is_stopped,
            ..Self::default()
        }
    }

    /// Whether all of them are run without being asked for.
    pub fn is_at_once(loaded: &Loaded) -> bool {
        has_verdict(loaded) && loaded.opened.bytes <= AT_ONCE && !loaded.outcome.has_many_files()
    }

    pub fn update(&mut self, msg: Msg, props: &ViewProps, hear: Callback<Compared>) -> bool {
        match msg {
            Msg::All => self.want(Run::Courses),
            Msg::One(release) => self.want(Run::Release(release)),
            Msg::Plans => self.want(Run::Plans),
            Msg::Script(plan) => self.want(Run::Script(plan)),
            Msg::Archive(plan) => self.want(Run::Archive(plan)),
            Msg::Remedies => self.want(Run::Remedies),
            Msg::WhatIf(what_if) => self.want(Run::WhatIf(what_if)),
            Msg::Stop => {
                props.compare.emit(Compare::Stop);
                return false;
            }
            Msg::Heard(heard) => {
                let ran = self.runs.take();
                match heard {
                    Compared::SoFar { .. } => {
                        self.runs = ran;
                        return false;
                    }
                    Compared::Answer(answer) => self.learn(ran, *answer, &props.loaded),
                    Compared::Failed(why) => self.fail(ran, why),
                    Compared::Stopped => {
                        self.waiting.clear();
                        self.archives.clear();
                        self.is_stopped = true;
                    }
                }
            }
        }
        self.run_next(props, hear);
        true
    }

    fn want(&mut self, run: Run) {
        self.is_stopped = false;
        if !self.is_wanted(&run) {
            self.waiting.push_back(run);
        }
    }

    /// Whether it runs or waits.
    pub fn is_wanted(&self, run: &Run) -> bool {
        self.runs.as_ref() == Some(run) || self.waiting.contains(run)
    }

    fn learn(&mut self, ran: Option<Run>, answer: Answer, loaded: &Loaded) {
        match (ran, answer) {
            (_, Answer::Courses(courses)) => {
                self.courses = courses;
                for release in self.asked_releases(loaded) {
                    if !matches!(self.known.get(&release), Some(Ok(_))) {
                        self.want(Run::Release(release));
                    }
                }
            }
            (Some(Run::Release(release)), Answer::Beside(beside)) => {
                let beside = beside.map(|beside| Shared((*beside).into()));
                self.known.insert(release, beside);
            }
            (Some(Run::Archive(plan)), Answer::Archive(address)) => {
                self.archives.insert(plan, address);
            }
            (Some(Run::WhatIf(what_if)), Answer::Beside(beside)) => {
                let beside = beside.map(|beside| Shared((*beside).into()));
                self.tried = Some((*what_if, beside));
            }
            (_, Answer::Remedies(remedies)) => {
                self.remedies = Some(remedies.map(|remedies| Shared(Rc::new(remedies))));
            }
            (_, Answer::Plans(plans)) => {
                self.plans = Some(plans.map(|plans| Shared(Rc::new(plans))));
            }
            (Some(Run::Script(plan)), Answer::Script(script)) => {
                let script = script.map(|script| Shared(Rc::new(script)));
                self.scripts.insert(plan, script);
            }
            _ => {}
        }
    }

    fn fail(&mut self, ran: Option<Run>, why: String) {
        match ran {
            Some(Run::Release(release)) => {
                self.known.insert(release, Err(why));
            }
            Some(Run::Plans) => self.plans = Some(Err(why)),
            Some(Run::Archive(plan)) => {
                self.archives.insert(plan, Err(why));
            }
            Some(Run::Remedies) => self.remedies = Some(Err(why)),
            Some(Run::WhatIf(what_if)) => self.tried = Some((*what_if, Err(why))),
            Some(Run::Script(plan)) => {
                self.scripts.insert(plan, Err(why));
            }
            Some(Run::Courses) | None => self.is_stopped = true,
        }
    }

    fn run_next(&mut self, props: &ViewProps, hear: Callback<Compared>) {
        if self.runs.is_some() {
            return;
        }
        while let Some(run) = self.waiting.pop_front() {
            if let Some(question) = self.question(&run, props) {
                return match self.runs.insert(run) {
                    // The worker that recovered has already read the store, and keeps the assessment for the exports.
                    Run::Plans => props.ask.emit(Ask {
                        question,
                        reply: hear.reform(|answer| Compared::Answer(Box::new(answer))),
                    }),
                    _ => props.compare.emit(Compare::Ask(question, hear)),
                };
            }
        }
    }

    /// Nothing for the script of a plan that is not there.
    fn question(&self, run: &Run, props: &ViewProps) -> Option<Question> {
        Some(match run {
            Run::Courses => Question::Courses,
            Run::Release(release) => {
                let asked = &props.loaded.asked;
                Question::Beside(Box::new(WhatIf::under(asked, release.clone())))
            }
            Run::Remedies => Question::Remedies,
            Run::WhatIf(what_if) => Question::Beside(what_if.clone()),
            Run::Plans if props.loaded.is_about_to_start() => Question::PlansNow,
            Run::Plans => Question::Plans,
            Run::Archive(number) => {
                let plans = self.plans.as_ref()?.as_ref().ok()?;
                let steps = plans.get(*number)?.steps().cloned().collect();
                Question::Archive { steps }
            }
            Run::Script(number) => {
                let plans = self.plans.as_ref()?.as_ref().ok()?;
                let as_it_is = plans.iter().find(|plan| plan.is_as_it_is())?;
                Question::Script {
                    plan: Box::new(plans.get(*number)?.clone()),
                    as_it_is: as_it_is.expect,
                    language: props.language,
                }
            }
        })
    }

    /// The courses that the shown start does not take.
    fn other_courses<'o>(&'o self, loaded: &'o Loaded) -> impl Iterator<Item = &'o Vec<String>> {
        let is_other = |course: &&Vec<String>| !release_chips::is_own(&loaded.outcome, course);
        self.courses.iter().filter(is_other)
    }

    fn asked_releases(&self, loaded: &Loaded) -> Vec<String> {
        let broker = &loaded.outcome.broker;
        let firsts = self
            .other_courses(loaded)
            .filter_map(|course| course.first());
        firsts.map(|release| broker.asked_as(release)).collect()
    }

    /// What is known by now of each other course.
    pub fn each<'o>(
        &'o self,
        loaded: &'o Loaded,
    ) -> impl Iterator<Item = (&'o Vec<String>, String, Option<&'o Ran>)> {
        self.other_courses(loaded).filter_map(|course| {
            let release = loaded.outcome.broker.asked_as(course.first()?);
            let known = self.known.get(&release);
            Some((course, release, known))
        })
    }

    /// All courses with their verdicts, once all are known.
    pub fn all<'o>(&'o self, loaded: &'o Loaded) -> Option<Vec<Other<'o>>> {
        if self.courses.is_empty() {
            return None;
        }
        let other = |(releases, _, known): (&'o Vec<String>, String, Option<&'o Ran>)| {
            let beside = known?.as_ref().ok()?;
            Some(Other {
                releases,
                differs: &beside.differs,
            })
        };
        self.each(loaded).map(other).collect()
    }
}

/// Where nothing is said of a start, another release would say nothing either.
pub fn has_verdict(loaded: &Loaded) -> bool {
    loaded.outcome.end.kind != EndKind::Unreadable
}
