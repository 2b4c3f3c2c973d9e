#include "replay/job/history/joint_run.h"

#include "gdbmi/agent/history/history_error.h"
#include "gdbmi/agent/host/agent_process.h"
#include "gdbmi/agent/host/host_limits.h"
#include "gdbmi/agent/protocol/wire.h"
#include "gdbmi/base/native/native_text.h"

#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using trace::Mailbox;

JointRun::JointRun(QString agent, std::int32_t ranks)
    : m_agent(std::move(agent)), m_results(std::size_t(ranks)) {
    m_look.callOnTimeout(this, &JointRun::look);
}

JointRun::~JointRun() {
    for (const auto& [rank, process] : m_agents) {
        process->disconnect(this);
        process->kill();
    }
    for (const auto& [rank, process] : m_agents) {
        process->waitForFinished();
    }
}

/// Only the pages that are used take memory. Blocks are up to twice as large as their messages.
QString JointRun::createExchange() {
    const auto ranks = std::int32_t(m_results.size());
    std::uint64_t bytes = 2 * agent::HostMemory::read().total;
    for (const auto resource : {RLIMIT_AS, RLIMIT_FSIZE}) {
        if (rlimit limit{}; ::getrlimit(resource, &limit) == 0) {
            bytes = std::min<std::uint64_t>(bytes, limit.rlim_cur / 4);
        }
    }
    bytes += trace::Exchange::fixedBytes(ranks);
    m_file = debuginfo::FileDescriptor(::memfd_create("stopline-exchange", MFD_CLOEXEC));
    if (::ftruncate(m_file.get(), off_t(bytes)) != 0) {
        return u"there is no memory for its messages (%1)"_s.arg(qt_error_string(errno));
    }
    try {
        m_memory.emplace(m_file.get(), history::MappedFile::Access::Write, "the memory for messages");
    } catch (const history::HistoryError& error) {
        return fromNative(error.what());
    }
    m_exchange = trace::Exchange(m_memory->bytes().data(), 0);
    m_exchange.initialise(bytes, ranks);
    return {};
}

QString JointRun::start(std::vector<history::ReplayPlan> plans) {
    if (const QString why = createExchange(); !why.isEmpty()) {
        return why;
    }
    for (history::ReplayPlan& plan : plans) {
        const std::int32_t rank = plan.rank;
        if (!plan.output.empty()) {
            m_saved.push_back(rank);
        }
        plan.exchange = agent::descriptorPath(m_file.get());
        QProcess& process = *(m_agents[rank] = std::make_unique<QProcess>());
        process.setStandardErrorFile(QProcess::nullDevice());     // the program prints its output again
        process.setChildProcessModifier([] { ::setpgid(0, 0); }); // Ctrl+C is for Stopline
        connect(&process, &QProcess::finished, this, [this, rank] { onAgentEnded(rank); });
        process.start(m_agent, {QString::fromLatin1(history::kReplayRankOption)});
        if (!process.waitForStarted()) {
            return u"%1 cannot be started (%2)"_s.arg(m_agent, process.errorString());
        }
        ++m_running;
        process.write(QByteArray::fromStdString(wire::encode(std::move(plan))));
        process.closeWriteChannel();
    }
    m_look.start(std::chrono::milliseconds(20));
    return {};
}

std::optional<double> JointRun::progress() const {
    double slowest = 1;
    for (const std::int32_t rank : m_saved) {
        const Mailbox& box = m_exchange.mailbox(rank);
        if (box.activity.load() == Mailbox::Activity::Preparing) {
            return std::nullopt;
        }
        slowest = std::min(slowest, double(box.doneCalls + 1) / double(box.wantedCalls + 1));
    }
    return slowest;
}

void JointRun::look() {
    constexpr int kIdleLooksOfStall = 50; // a rank changes its activity a moment after its message has come
    const auto isOpen = [this](std::int32_t rank) { return m_exchange.mailbox(rank).hasFinished == 0; };
    const auto hasFailed = [&](std::int32_t rank) {
        return m_exchange.mailbox(rank).activity.load() == Mailbox::Activity::Closed && isOpen(rank);
    };
    m_idleLooks = m_exchange.anyAdvances() ? 0 : m_idleLooks + 1;
    const auto waiting = std::ranges::find_if(m_saved, isOpen);
    if (m_idleLooks >= kIdleLooksOfStall && waiting != m_saved.end()) {
        m_starvation = {.rank = *waiting, .message = m_exchange.mailbox(*waiting).awaited};
    }
    if (waiting == m_saved.end() || m_starvation || std::ranges::any_of(m_saved, hasFailed)) {
        m_exchange.header().isOver = 1;
        m_look.stop();
    }
}

void JointRun::onAgentEnded(std::int32_t rank) {
    QProcess& process = *m_agents[rank];
    const auto result = wire::decode<history::ReplayResult>(process.readAllStandardOutput().toStdString());
    m_results[std::size_t(rank)] = result.value_or(history::ReplayResult{.error = "its agent was killed"});
    if (!m_results[std::size_t(rank)].error.empty()) {
        m_exchange.header().isOver = 1;
        m_look.stop();
    }
    if (--m_running == 0) {
        m_look.stop();
        emit finished();
    }
}

} // namespace stopline::replay
