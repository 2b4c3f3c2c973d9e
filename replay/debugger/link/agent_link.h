// The window's end of the connections to the agents.
#pragma once

#ifndef Q_MOC_RUN // moc stumbles over what <compare> includes, and needs none of it
#include "replay/debugger/link/rewind_state.h"
#include "replay/protocol/commands.h"
#include "tracelib/format/mapping.h"
#include "tracelib/reader/reader.h"
#include "tracelib/format/types.h"
#endif
#include "replay/protocol/agent_protocol.h"
#include "gdbmi/gdb/gdb_session.h"

#include <QByteArray>
#include <QObject>
#include <QString>

#include <functional>
#include <memory>
#include <string>

namespace stopline::agent {

/// What the agent last said of its rank (from messages::State).
struct RankStatus {
    qint64 pid = 0;
    trace::RankState state = trace::RankState::Absent;
    EventIndex event{0};
    bool insideCall = false;
    bool pollOpen = false;
    bool inHold = false;
    bool atGate = false;
    trace::StopReason reason = trace::StopReason::None;
    int code = 0;
    quint64 stopFunction = 0;
    quint64 libraryBase = 0;
    bool mpiLinked = false;
    int worldRank = -1;
    int worldSize = 0;
    bool alive = false; ///< false before the start and after the end; see `ended`
    bool ended = false;
    int waitStatus = 0; ///< as waitpid gives it; valid when ended; -1 when the system did not tell
    bool endedWithJob = false; ///< it lived when the launcher ended the job; valid when ended
    bool retired = false;      ///< see AgentLink::retire()
    qint64 gdbPid = 0;
    QString gdbLoss;          ///< how gdb died, if the rank has survived that and waits for restartGdb()
    bool gdbOutdated = false; ///< gdb was ended because another process takes the rank's place
    bool provisional = false; ///< before MPI_Init: a wrapper script may yet start another process as the rank
    int formerProcesses = 0;  ///< earlier MPI-linked processes that turned out not to be the rank
    bool background = false;  ///< the agent has said that it waits for other processes of the program
    int recordingOff = 0; ///< errno
    ReplayStatus replay;
};

struct Hello {
    std::int32_t rank = -1; ///< in MPI_COMM_WORLD of its job
    JobKey job = kFirstJob;
    QString spawner; ///< where the job was spawned, see trace::kSpawnedVariable; empty: the launcher has started it
    int size = 0; ///< of MPI_COMM_WORLD as the launcher's environment says; 0 unknown
    QString host, program, directory;
    std::string command; ///< words that each end with a null byte; empty if it is very long
    std::string threads; ///< OpenMP's default thread count on the rank's processors
    qint64 agentPid = 0;
    bool remote = false; ///< on another host, where pids mean other processes
    qint64 clockOffsetNs = 0; ///< add to the agent's CLOCK_MONOTONIC to get ours
};

struct RankConfig {
    trace::Gate gate = trace::Gate::Constructor;
    EventIndex threshold = kNoThreshold;
    Incarnation incarnation{1};
    QString libraryDirectory; ///< holds libstopline-mpi-*.so
    QString gdbProgram = QStringLiteral("gdb");
    QString mapDirectory; ///< empty: anonymous memory
    quint64 keepBytes = 0; ///< of compressed events of a rank, see trace::blockBytesFor(); 0: the default
    bool randomizeAddresses = false;
    QByteArray order;    ///< log of what MPI is to decide as it did (tracelib/order.h); empty: nothing
    QByteArray values;   ///< log of times and random bytes that the rank is given (tracelib/values.h); empty: it gets what is true
    QByteArray files;    ///< files::Settings of this run; empty: files are not protected
    quint32 alsoNoted = 0; ///< trace::AlsoNoted bits
    quint64 jitter = 0;  ///< seed of random delays before calls; 0: none
    bool findRaces = false; ///< while it runs: which receives raced stands among the values it notes
    bool record = false; ///< no gdb, and the agent keeps out of the rank's way (see messages::Config)
    DataConfig data;
    bool deferGdb = false; ///< the agent starts gdb only when it is asked to; see tracer_protocol.h
};

/// What an agent that has gone leaves of its rank.
enum class Orphan {
    Read,       ///< the rank is dead, and all that it has recorded is there
    Unreadable, ///< the rank is dead, and what it did last is not to be had
    Lives,      ///< it has not died with its agent
};

/// Connection to the agent of one rank. Owned by the AgentServer until taken.
class AgentLink : public QObject {
    Q_OBJECT
  public:
    ~AgentLink() override;
    [[nodiscard]] const Hello& hello() const;
    [[nodiscard]] const RankStatus& status() const;
    [[nodiscard]] bool connected() const;
    /// MI to and from this rank's gdb. Owned by the link.
    [[nodiscard]] mi::MiTransport* gdb();

    void configure(const RankConfig& config); ///< once, starts the rank
    /// What the rank is called where its connection is spoken of; before that its number in its job.
    void setName(const QString& name);
    void openGate();
    void setThreshold(EventIndex event);
    void release();
    void giveWholeOrder(const QByteArray& log); ///< after a partial RankConfig::order
    void leaveOrder(); ///< the rank follows its log of order no further
    void stopRank(); ///< SIGSTOP to the rank
    /// Starts a new gdb on the same transport, after the last one has ended. A rank that was stopped at the loss
    /// stays so, unless `resumeRank` is set.
    void restartGdb(bool resumeRank);
    /// gdb has missed a deadline; see StuckGdb::check().
    void checkStuckGdb(bool isFirst);
    void kill();
    void finish();
    /// The rank has ended. The agent completes its output and files, and keeps its checkpoints until finish().
    void retire();
    void poll();
    /// Brings image() up to date, then calls back; false when the connection ended first. May be called while another
    /// pull is under way (answered in order).
    void pull(std::function<void(bool)> handler);
    [[nodiscard]] bool isPulling() const;
    /// Works as pull() does, and brings the rank's own staging area even if the trace is limited.
    void pullWithStaging(std::function<void(bool)> handler);
    /// The next pull replaces the blocks of image() by the last `next` events. A later one does so with the last `later`
    /// events, if the rank has made more than these meanwhile. With 0 for both, the image gets all events again.
    void limitTrace(std::uint64_t next, std::uint64_t later);
    [[nodiscard]] bool isTraceLimited() const;
    /// It changes whenever a limit makes the blocks of image() start anew.
    [[nodiscard]] std::uint32_t traceSerial() const;
    /// From now on, each pull of a limited trace also updates a copy with the last `most` events, or all with 0.
    void keepFullTrace(std::uint64_t most);
    /// Returns that copy, or image() if that has later events.
    [[nodiscard]] const trace::RankImage& fullTrace() const;
    [[nodiscard]] bool keepsFullTrace() const;
    [[nodiscard]] const trace::RankImage& image() const;
    /// Of image(): what is before this byte of all blocks has been read or written and is not needed again.
    void releaseBlocks(std::uint64_t upTo);
    /// Times and random bytes that the program has asked for, as far as they came with the last pull.
    [[nodiscard]] const QByteArray& values() const;
    /// Of a rank that is recorded: its code as text (see agent_modules.h); empty before it was told.
    [[nodiscard]] const std::string& modules() const;
    /// After the end of the connection: brings image() and values() up to date from the mapping itself, which a rank of
    /// this host leaves as it was when agent and rank were killed, then calls back. The rank dies with its agent; that is waited
    /// for, 1.5 s at most. `then` may be called at once, and is not when the link is deleted before.
    void readOrphan(std::function<void(Orphan)> then);
    /// Nothing of the mapping is wanted any more: the room it takes on this host is free once agent and rank have gone, and
    /// readOrphan() gives no Read and does not wait.
    void forgetMapping();

    [[nodiscard]] const RewindState& rewindState() const;
    /// A link to a new past process, which replaces the previous one. configure() starts it: it holds at the marked
    /// stop or, if that is 0 or has no checkpoint, at the event. The caller owns the link. With `deferGdb`, the agent starts
    /// no gdb for it until the request "gdb". `build` is as in seek::Mark.
    [[nodiscard]] AgentLink* openPast(EventIndex event, quint64 stop, bool deferGdb = false, int build = 0);
    /// Call it before the user's command resumes the process, so that it can be restored at this stop.
    /// `worker` is the pointer of the stopped thread of a past process, unless that is the main one.
    void markStop(quint64 stop, quint64 worker = 0);
    void requestRewind(const Command& command); ///< on Channel::Rewind
    void sendData(DataHeader header, std::string_view bytes);

  signals:
    void rewindStateChanged();
    void dataReceived(stopline::agent::DataHeader header, const QByteArray& bytes);
    void modulesTold(); ///< modules() has changed
    void statusChanged(const stopline::agent::RankStatus& before, const stopline::agent::RankStatus& now);
    void output(int stream, const QByteArray& bytes); ///< stream 1 or 2
    void fault(const QString& code, const QString& text, const QString& remedy);
    void closed(const QString& why); ///< agent gone; at most once

  private:
    friend class AgentServer;
    friend class DirectLink;
    AgentLink();
    struct Impl;
    std::unique_ptr<Impl> m_impl;
};

struct ListenAddress;

/// Listens on loopback (or on all addresses if asked) and hands out links of agents that know the token.
class AgentServer : public QObject {
    Q_OBJECT
  public:
    explicit AgentServer(QObject* parent = nullptr);
    ~AgentServer() override;
    /// Empty on success, else what is wrong. Makes a new token; connections with an older one are dropped.
    QString listen(bool allAddresses = false);
    /// The same at a given address. Off loopback, connections use TLS.
    QString listen(const ListenAddress& where);
    [[nodiscard]] QString connectAddress() const; ///< for STOPLINE_CONNECT
    [[nodiscard]] QString token() const;
    /// Makes the token invalid and a new one valid, for the next launch.
    void renewToken();
    void close();

  signals:
    /// A rank has connected and said Hello. The receiver takes ownership (setParent) and calls configure().
    void agentConnected(stopline::agent::AgentLink* link);
    void rejected(const QString& why); ///< a connection without token or of another version

  private:
    struct Impl;
    std::unique_ptr<Impl> m_impl;
};

} // namespace stopline::agent
