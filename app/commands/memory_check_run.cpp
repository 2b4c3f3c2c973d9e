#include "app/commands/memory_check_run.h"

#include "app/commands/job_output.h"
#include "app/commands/record_main.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/debugger/job/launch/signal_relay.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/model/describe/signals.h"

#include <QEventLoop>
#include <QScopedValueRollback>
#include <QSocketNotifier>
#include <QTimer>

#include <sys/stat.h>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace std::chrono_literals;
using namespace replay;

namespace {

/// The launcher can then read it by itself, up to its end.
bool canReopenInput() {
    struct stat input {};
    return ::fstat(STDIN_FILENO, &input) == 0 && !S_ISSOCK(input.st_mode) && ::isatty(STDIN_FILENO) == 0 &&
           ::access("/dev/stdin", R_OK) == 0;
}

/// A time of 0 is no limit.
QDeadlineTimer deadlineAfter(std::chrono::milliseconds time) {
    return time.count() > 0 ? QDeadlineTimer(time) : QDeadlineTimer::Forever;
}

bool stoppedByHarmlessSignal(const RankView& view) {
    return view.phase == RankPhase::Stopped && view.why == StopWhy::Signal &&
           !isOwnFault(signalOfName(view.signalName));
}

bool takesJobDown(const RankView& view) {
    return view.phase == RankPhase::Failed || view.phase == RankPhase::Lost ||
           (view.phase == RankPhase::Exited && view.exitSignal != 0) ||
           (stoppedByFailure(view) && !stoppedByHarmlessSignal(view));
}

} // namespace

MemoryCheckRun::MemoryCheckRun(UsesAll session, const CommandLine& line) : m_session(session), m_line(line) {
    connect(session.events(), &SessionEvents::outputAdded, this,
            [this](RankId, int stream, const QByteArray& bytes) {
                if (!m_quiet) {
                    passOutput(m_line.json ? STDERR_FILENO : stream, bytes);
                    m_output.add(bytes);
                }
            });
    connect(session.events(), &SessionEvents::message, this,
            [this](Severity severity, const QString& text, const QString& remedy) {
                if (severity != Severity::Info && !m_quiet && !m_said.contains(text)) {
                    m_said << text;
                    say(remedy.isEmpty() ? text : text + u' ' + remedy);
                }
            });
    connect(session.events(), &SessionEvents::jobEnded, this, [this] { m_ended = true; });
    onInterrupt(this, [this](int) { m_interrupted = true; });
}

MemoryCheckRun::~MemoryCheckRun() {
    m_quiet = true;
    if (m_session.control().whyNot(Verb::Kill).isEmpty()) {
        m_session.control().kill();
    }
    const RankApi& ranks = m_session.ranks();
    waitUntil([&ranks] { return !ranks.jobExists() && !ranks.hasLauncher(); }, QDeadlineTimer(20s));
}

void MemoryCheckRun::keepJobForSearch() {
    SignalRelay::shieldJobs();
    connect(&m_timeLimit.emplace(), &TimeLimit::approaches, this, [this](qint64 seconds) {
        say(u"Slurm's time limit is in %1 s. The run so far is explained before that."_s.arg(seconds));
        m_answerDue.emplace(seconds * 750ms); // the rest is for the report and the end of the job
    });
}

bool MemoryCheckRun::waitUntil(const std::function<bool()>& condition, QDeadlineTimer deadline) {
    QEventLoop loop;
    QTimer look;
    look.callOnTimeout([&] {
        if (const bool holds = condition(); holds || deadline.hasExpired()) {
            look.stop();
            loop.exit(holds ? 0 : 1);
        }
    });
    look.start(20ms);
    return loop.exec() == 0;
}

/// From a terminal or a socket.
void MemoryCheckRun::passInput() {
    auto* notifier = new QSocketNotifier(STDIN_FILENO, QSocketNotifier::Read, this);
    connect(notifier, &QSocketNotifier::activated, this, [this, notifier] {
        QByteArray bytes(1 << 16, Qt::Uninitialized);
        const bool inBackground = ::isatty(STDIN_FILENO) != 0 && ::tcgetpgrp(STDIN_FILENO) != ::getpgrp();
        const ssize_t count =
            inBackground ? 0 : ::read(STDIN_FILENO, bytes.data(), std::size_t(bytes.size()));
        count > 0 ? m_session.job().writeInput(bytes.left(count)) : notifier->setEnabled(false);
    });
}

bool MemoryCheckRun::jobIsOver() {
    constexpr auto kPatience = 10s;
    const RankApi& ranks = m_session.ranks();
    bool signalled = false;
    for (std::int32_t i = 0; i < ranks.rankCount(); ++i) {
        const RankView view = ranks.rank(RankId(i));
        if (takesJobDown(view) || (view.phase == RankPhase::Stopped && view.why == StopWhy::Departure)) {
            return true;
        }
        signalled = signalled || stoppedByHarmlessSignal(view);
    }
    if (signalled && ranks.allStopped()) {
        m_session.control().continueRun();
    } else if (ranks.alone() && ranks.allStopped()) {
        return true; // at the end of their data logs
    }
    const FindingApi& findings = m_session.findings();
    if (findings.deadlock() == nullptr) {
        m_deadlock.reset();
    } else if (!m_deadlock) {
        m_deadlock.emplace(findings.deadlockIsCertain() ? 0s : kPatience);
    }
    return m_ended || m_interrupted || m_session.executions().departure() || m_answerDue ||
           !ranks.jobExists() ||
           (m_deadlock ? m_deadlock->hasExpired() : m_recordedEnd && m_recordedEnd->isReached(ranks));
}

bool MemoryCheckRun::openRecording() {
    std::optional<bool> opened;
    const QObject scope;
    connect(m_session.events(), &SessionEvents::operationFinished, &scope,
            [&opened](bool ok) { opened = ok; });
    m_session.job().openRecording(m_line.openFile);
    waitUntil([&] { return (opened && m_session.control().operation().isEmpty()) || m_interrupted; });
    if (opened == true && m_session.control().whyNot(Verb::Present).isEmpty()) { // it is at a bookmark
        opened.reset();
        m_session.travel().present();
        waitUntil([&] { return opened || m_interrupted; });
    }
    return opened.value_or(false);
}

void MemoryCheckRun::awaitEnd(const std::function<bool()>& isHopeless, QDeadlineTimer limit) {
    const QScopedValueRollback awaiting(m_awaitsEnd, true);
    for (auto interval = 5s; !waitUntil([this] { return jobIsOver(); },
                                        isHopeless ? std::min(limit, QDeadlineTimer(interval)) : limit);
         interval *= 4) {
        if (limit.hasExpired()) {
            m_session.findings().noteTimeout();
            break;
        }
        // The test holds the job, and one that prints new lines does not repeat itself.
        if (m_output.hasNewLineWithin(interval * 3 / 4) && interval < 60s) {
            continue;
        }
        if (isHopeless() || jobIsOver()) {
            break;
        }
        if (m_session.ranks().allStopped()) {
            m_session.control().continueRun();
        }
    }
}

bool MemoryCheckRun::runJob(const std::function<bool()>& isHopeless) {
    LaunchSpec launch = m_line.launch;
    if (launch.inputFile.isEmpty() && canReopenInput()) {
        launch.inputFile = u"/dev/stdin"_s;
    }
    const RankApi& ranks = m_session.ranks();
    FindingApi& findings = m_session.findings();
    m_session.job().setLaunch(launch);
    m_session.job().setRewindSettings(m_line.rewind);
    findings.setWatching(true);
    const QDeadlineTimer limit = deadlineAfter(m_line.check.timeout);
    const bool isKeptForSearch = m_timeLimit.has_value();
    const auto hasHistory = [this] { return m_session.savedRanks()->history() != nullptr; };
    bool isRestored = false; // such ranks stand at the end of their recording
    if (m_line.openFile.isEmpty()) {
        m_session.control().run();
    } else if (!openRecording()) {
        return false;
    } else if (ranks.jobExists() || ranks.retired() || (isKeptForSearch && hasHistory())) {
        isRestored = true;
    } else {
        say(u"%1 has no saved ranks, so its job is re-executed."_s.arg(m_line.openFile));
        m_recordedEnd = RecordedEnd::of(ranks, m_session.recording().timeline());
        m_session.control().replay();
        waitUntil([this] { return m_session.control().operation().isEmpty() || m_interrupted; });
    }
    waitUntil([&] { return ranks.rankCount() > 0 || m_interrupted || !ranks.jobExists(); }, limit);
    if (launch.inputFile.isEmpty()) {
        passInput();
    }
    if (const auto step = m_timeLimit && !launch.command.isEmpty()
                              ? stepLimitOf(launch.command, QProcessEnvironment::systemEnvironment())
                              : std::nullopt) {
        m_timeLimit->endsIn(*step);
    }
    if (!isRestored) {
        awaitEnd(isHopeless, limit);
    }
    if (!m_deadlock && m_session.control().whyNot(Verb::Pause).isEmpty()) {
        m_session.control().pause();
        waitUntil([&ranks] { return ranks.allStopped() || !ranks.jobExists(); }, QDeadlineTimer(20s));
    }
    // An explanation makes the findings itself, and those of a job that has exited need no watching.
    if (!isKeptForSearch || !ranks.retired()) {
        findings.update();
        waitUntil([&findings] { return !findings.busy(); });
    }
    findings.setWatching(false);
    return ranks.rankCount() > 0;
}

void MemoryCheckRun::awaitSearch(const std::function<bool()>& isOver, QDeadlineTimer limit) {
    // A terminal shows the progress in one line, which is erased afterwards.
    const auto show = [](const QString& text) {
        if (::isatty(STDERR_FILENO) != 0) {
            constexpr qsizetype kWidth = 79;
            beginOwnLine(stderr);
            std::fprintf(stderr, "\r\033[K%s", text.left(kWidth).toUtf8().constData());
        }
    };
    QString shown;
    waitUntil([&] {
        const bool isLate = m_answerDue && (m_awaitsEnd || m_answerDue->hasExpired());
        if (m_interrupted || isLate || limit.hasExpired()) {
            m_session.control().cancel();
        }
        if (const QString now = m_session.control().operation(); std::exchange(shown, now) != now) {
            show(now);
        }
        return isOver();
    });
    show({});
}

QString MemoryCheckRun::searchMemory() {
    const Status begun =
        m_session.memory().start(m_line.check.threads ? memory::Subject::Threads : memory::Subject::Memory);
    if (!begun) {
        return begun.error().text;
    }
    constexpr int kSearchTimesLimit = 30; // a rank may be in an endless loop
    const QDeadlineTimer limit = deadlineAfter(kSearchTimesLimit * m_line.check.timeout);
    awaitSearch([this] { return !m_session.searches().searching(); }, limit);
    const Status& result = m_session.searches().searchResult();
    return result || !m_session.memory().ranks().empty() ? QString() : result.error().text;
}

} // namespace stopline::app
