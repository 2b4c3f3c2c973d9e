// A launcher for the real stopline program, whose ranks are simulated:
//
//   stopline --launcher simulated_launcher -n RANKS PROGRAM PATTERN ROUNDS END
//
// PROGRAM is not run. PATTERN is one of patterns.cpp, and its rounds take no time. END says what follows
// them:
//   exit    all ranks call MPI_Finalize, and exit
//   hang    the last rank waits for a message, and the others wait for it in MPI_Finalize
//   linger  rank 0 goes on making calls for 8 s while the others wait in MPI_Finalize, and then all exit
//   busy    as hang, but each rank reports 10,000 further calls per second, which its trace lacks
// The pattern `long-halo` is that of long_halo.h, and always ends with a hang.
#include "tests/bench/timeline/halo.h" // before Qt, whose macros clash with it
#include "tests/e2e/scale/simulated/patterns.h"

#include "replay/protocol/peek_protocol.h"
#include "replay/protocol/wire.h"
#include "tests/e2e/scale/simulated/long_halo.h"
#include "tests/e2e/scale/simulated/simulated_hosts.h"

#include <QCoreApplication>

#include <cstdio>
#include <map>

namespace {

using namespace stopline;
using namespace std::chrono_literals;

enum class End : std::uint8_t { Exit, Hang, Linger, Busy };

class PatternJob final : public simulated::Job {
  public:
    PatternJob(int ranks, simulated::Pattern pattern, int rounds, End end)
        : m_pattern(pattern), m_rounds(rounds), m_end(end), m_hasExited(end == End::Exit),
          m_images(std::size_t(ranks)), m_values(std::size_t(ranks)) {
        recordAll();
    }

    [[nodiscard]] int ranks() const override { return int(m_images.size()); }

    bool advance(std::chrono::milliseconds time) override {
        constexpr std::chrono::milliseconds kLingering = 8s;
        constexpr std::uint64_t kBusyEventsPerMs = 20;
        if (m_end == End::Busy) {
            m_untraced = kBusyEventsPerMs * std::uint64_t(time.count());
        } else if (m_end == End::Linger && time < kLingering) {
            ++m_lateCalls;
            record(0);
        } else if (m_end == End::Linger && !std::exchange(m_hasExited, true)) {
            recordAll();
        }
        return !m_hasExited;
    }

    [[nodiscard]] const trace::RankImage& imageOf(int rank) override { return m_images[std::size_t(rank)]; }

    [[nodiscard]] std::uint64_t untracedEvents() const override { return m_untraced; }

    [[nodiscard]] std::string_view valuesOf(int rank) const override { return m_values[std::size_t(rank)]; }

    [[nodiscard]] std::string stackOf(int rank) const override {
        const bool isOdd = rank + 1 == ranks();
        return wire::encode(peek::Answer{
            {{0x7200, isOdd ? "PMPI_Recv" : "PMPI_Finalize", "", 0, "/usr/lib/x86_64-linux-gnu/libmpi.so.40"},
             {0x1200, "main", "/src/solver.c", isOdd ? 31 : 38}}});
    }

  private:
    void recordAll() {
        for (int rank = 0; rank < ranks(); ++rank) {
            record(rank);
        }
    }

    void writeEnd(replay::test::RankScript& calls, int rank) const {
        for (int i = 0; rank == 0 && i < m_lateCalls; ++i) {
            calls.send(kProcNull);
        }
        if (m_end == End::Linger && rank == 0 && !m_hasExited) {
            return;
        }
        if ((m_end == End::Hang || m_end == End::Busy) && rank + 1 == ranks()) {
            calls.recv(0, m_rounds + 1);
        } else {
            calls.finalize();
        }
        if (!m_hasExited) {
            calls.unfinished();
        }
    }

    /// The events of each rank are spread evenly over the same time, apart from those of its end.
    void record(int rank) {
        constexpr double kRoundNs = 1e6;
        constexpr std::uint64_t kFirstSite = 0x401000;
        constexpr std::uint64_t kSiteBytes = 16;
        replay::test::Trace all;
        replay::test::RankTrace& own = all.ranks.emplace_back();
        own.comms = {simulated::worldOf(ranks())};
        replay::test::RankScript calls(all, 0);
        calls.init();
        m_pattern({.calls = calls, .rank = rank, .ranks = ranks(), .rounds = m_rounds});
        const double eventNs = kRoundNs * m_rounds / double(own.events.size());
        writeEnd(calls, rank);
        trace::RankImage image = bench::recordWith(ranks(), [&](trace::Recorder& recorder) {
            for (const trace::CommInfo& comm : std::span(own.comms).subspan(1)) {
                recorder.addComm({.id = comm.id,
                                  .kind = comm.kind,
                                  .parent = comm.parent,
                                  .ordinal = comm.ordinal,
                                  .members = comm.members.data(),
                                  .memberCount = std::uint32_t(comm.members.size())});
            }
            for (replay::test::TraceEvent& event : own.events) {
                if (event.details.kind == trace::EventKind::Begin) {
                    event.details.site =
                        CodeAddress(kFirstSite + kSiteBytes * std::uint64_t(event.details.function));
                }
                recorder.append(trace::viewOf(event.details), TimeNs(eventNs * double(recorder.lastEvent())),
                                event.pollFailures);
            }
        });
        simulated::packImage(image);
        m_images[std::size_t(rank)] = std::move(image);
        m_values[std::size_t(rank)] = simulated::windowChecksOf(own);
    }

    simulated::Pattern m_pattern;
    int m_rounds;
    End m_end;
    bool m_hasExited;
    int m_lateCalls = 0; ///< Rank 0 has made this many while it lingers.
    std::uint64_t m_untraced = 0;
    std::vector<trace::RankImage> m_images;
    std::vector<std::string> m_values;
};

} // namespace

int main(int argc, char** argv) {
    const QCoreApplication application(argc, argv);
    const QStringList words = QCoreApplication::arguments();
    const int ranks = words.value(words.indexOf(u"-n") + 1).toInt();
    const simulated::Pattern pattern = simulated::patternNamed(words.value(words.size() - 3).toStdString());
    const int rounds = words.value(words.size() - 2).toInt();
    const std::map<std::string, End> ends{
        {"exit", End::Exit}, {"hang", End::Hang}, {"linger", End::Linger}, {"busy", End::Busy}};
    const auto end = ends.find(words.last().toStdString());
    if (words.value(words.size() - 3) == u"long-halo" && ranks > 2 && rounds > 0) {
        simulated::LongHalo halo(ranks, std::uint64_t(rounds));
        return simulated::playHosts(halo);
    }
    if (ranks < 2 || pattern == nullptr || rounds < 1 || end == ends.end()) {
        std::fputs("usage: simulated_launcher -n RANKS ... PATTERN ROUNDS exit|hang|linger|busy\n", stderr);
        return 2;
    }
    PatternJob job(ranks, pattern, rounds, end->second);
    return simulated::playHosts(job);
}
