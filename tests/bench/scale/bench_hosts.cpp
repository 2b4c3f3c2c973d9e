// The front end's time and memory for a hanging job on simulated hosts: bench_hosts RANKS [HANG].
// The program is also its own launcher, and then plays the relays and agents of all hosts.
//
// After MPI_Init and a reduction, the ranks wait as HANG says:
//   one   (default) the last rank for a message from rank 0, and the others in a second reduction
//   half  the odd ranks for a message from any source, and the even ones in that reduction
//   ring  each rank for a message from the next one
#include "tests/bench/timeline/halo.h" // before Qt, whose macros clash with it

#include "replay/analyses/assembly/session.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/protocol/peek_protocol.h"
#include "replay/protocol/wire.h"
#include "tests/e2e/scale/simulated/simulated_hosts.h"

#include <QCoreApplication>
#include <QElapsedTimer>

#include <cstdio>
#include <fstream>

namespace {

using namespace stopline;

/// What the ranks of the simulated job have recorded, and where they are.
class HangingJob final : public simulated::Job {
  public:
    HangingJob(int ranks, std::string hang)
        : m_ranks(ranks), m_hang(std::move(hang)),
          m_world(bench::recordWith(ranks, [](trace::Recorder&) {}).comms) {}

    [[nodiscard]] int ranks() const override { return m_ranks; }
    bool advance(std::chrono::milliseconds /*time*/) override { return true; }
    [[nodiscard]] const trace::RankImage& imageOf(int rank) override { return imageFor(sourceOf(rank)); }

    [[nodiscard]] std::string stackOf(int rank) const override {
        const std::string mpi = "/usr/lib/x86_64-linux-gnu/libmpi.so.40";
        const bool receives = sourceOf(rank) != kNoPeer;
        return wire::encode(peek::Answer{{{0x7000, "opal_progress", "", 0, mpi},
                                          {0x7100, "ompi_request_default_wait", "", 0, mpi},
                                          {0x7200, receives ? "PMPI_Recv" : "PMPI_Allreduce", "", 0, mpi},
                                          {0x1000, "exchange", "/src/halo.c", receives ? 31 : 38},
                                          {0x1100, "step", "/src/solver.c", 112},
                                          {0x1200, "main", "/src/solver.c", 240}}});
    }

  private:
    [[nodiscard]] std::int32_t sourceOf(int rank) const {
        if (m_hang == "ring") {
            return (rank + 1) % m_ranks;
        }
        if (m_hang == "half") {
            return rank % 2 == 1 ? kAnySource : kNoPeer;
        }
        return rank + 1 == m_ranks ? 0 : kNoPeer;
    }

    const trace::RankImage& imageFor(std::int32_t source) {
        const auto [known, isNew] = m_images.try_emplace(source);
        trace::RankImage& image = known->second;
        if (isNew) {
            const std::vector<trace::EventDetails> halo = bench::iteration(0, 1);
            std::vector<trace::EventDetails> events(2);
            events[0].function = events[1].function = trace::FunctionId::Init;
            events[1].kind = trace::EventKind::End;
            events.insert(events.end(), halo.end() - 2, halo.end());
            events.push_back(source == kNoPeer ? events[2] : halo.front());
            events.back().function =
                source == kNoPeer ? trace::FunctionId::Allreduce : trace::FunctionId::Recv;
            events.back().recvPeer = source;
            // Any code of this program will do for a call site.
            events.back().site = CodeAddress(reinterpret_cast<std::uintptr_t>(&bench::world) + 8);
            image = bench::recording(events, 0, 1, 1);
            image.comms = m_world;
            reinterpret_cast<trace::MappingHeader*>(image.header.data())->commLength = m_world.size();
            simulated::packImage(image);
        }
        return image;
    }

    int m_ranks;
    std::string m_hang;
    std::vector<std::byte> m_world;
    std::map<std::int32_t, trace::RankImage> m_images;
};

/// Runs the event loop until `done`, and prints what this process has taken for that.
void stage(const char* name, const std::function<void()>& begin, const std::function<bool()>& done) {
    const double start = bench::now();
    QElapsedTimer wall;
    wall.start();
    begin();
    while (!done()) {
        if (wall.hasExpired(600'000)) {
            std::fprintf(stderr, "%s: not within 10 minutes\n", name);
            std::_Exit(1);
        }
        QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
    }
    std::ifstream status("/proc/self/status");
    for (std::string word; status >> word && word != "VmHWM:";) {
    }
    long kilobytes = 0;
    status >> kilobytes;
    std::printf("%-8s %6.2f s of CPU, %6.2f s elapsed, peak %5ld MB\n", name, bench::since(start),
                double(wall.elapsed()) / 1000, kilobytes / 1024);
    std::fflush(stdout);
}

[[noreturn]] void measure(int ranks, const QString& hang) {
    qputenv("STOPLINE_GDB_RANKS", "0");
    qputenv("STOPLINE_BENCH_HANG", hang.toLatin1());
    replay::Session session;
    const replay::Implementations& api = session.api();
    replay::LaunchSpec launch;
    launch.launcher = launch.program = QCoreApplication::applicationFilePath();
    launch.ranks = ranks;
    session.api().job.setLaunch(launch);
    std::printf("%d simulated ranks on %d simulated hosts\n", ranks,
                (ranks - 1) / simulated::kRanksPerHost + 1);

    int waiting = 0;
    stage(
        "connect", [&] { session.api().control.run(); },
        [&] {
            while (waiting < session.api().ranks.rankCount() &&
                   session.api().ranks.live(RankId(waiting)).insideMpi) {
                ++waiting;
            }
            return waiting == ranks;
        });
    bool told = false;
    QObject::connect(&api.events, &replay::SessionEvents::findingsChanged, &api.events,
                     [&] { told = !api.findings->findings().empty(); });
    stage(
        "verdict", [&] { api.findings->setWatching(true); }, [&] { return told; });
    const QString verdict = api.findings->findings().front().text;
    api.findings->setWatching(false);
    api.findings->cancel();

    bool stopped = false;
    QObject::connect(&session.api().events, &replay::SessionEvents::stopped, &session.api().events,
                     [&stopped] { stopped = true; });
    stage(
        "pause", [&] { session.api().control.pause(); }, [&] { return stopped; });
    QStringList tree;
    TaskGroup requests;
    const auto merge = [&tree](const Result<QVector<replay::ThreadStack>>& stacks) {
        tree = replay::stackTreeLines(replay::mergeStacks(stacks.value()));
    };
    stage(
        "stacks",
        [&] {
            requests.start(
                api.threads.collectStacks(everyRank(api.ranks), replay::Threads::SelectedForMerging), merge);
        },
        [&] { return !tree.isEmpty(); });
    for (const QString& line : QStringList(verdict) + tree) {
        std::puts(
            qPrintable(line.size() > 200 ? line.left(120) + QStringLiteral(" ... ") + line.right(60) : line));
    }
    std::fflush(stdout);
    std::_Exit(verdict.startsWith(u"Deadlock") ? 0 : 1); // the simulated hosts end with their parent
}

} // namespace

int main(int argc, char** argv) {
    const QCoreApplication application(argc, argv);
    const QStringList words = QCoreApplication::arguments();
    if (words.value(1) == u"-n") {
        HangingJob job(words.value(2).toInt(), qgetenv("STOPLINE_BENCH_HANG").toStdString());
        return simulated::playHosts(job);
    }
    if (words.value(1).toInt() < 2) {
        std::fputs("usage: bench_hosts RANKS [one|half|ring]\n", stderr);
        return 2;
    }
    measure(words[1].toInt(), words.value(2));
}
