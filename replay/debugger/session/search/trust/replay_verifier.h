#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/session/core/job_scope.h"

#include <QTimer>

#include <list>

namespace stopline::seek {
struct Answer;
class Query;
} // namespace stopline::seek

namespace stopline::replay {

struct Core;
class RankTargets;
class SearchOperation;
class StopSystem;

/// Has the agents verify the intervals that are on show, keeps the verdicts, and gives each past process its
/// own. SearchSystem owns it.
class ReplayVerifier : public QObject {
  public:
    using Handler = std::function<void(const std::vector<Verdict>&)>;

    ReplayVerifier(Core& core, StopSystem& stops, const SearchOperation& search);

    // See SearchApi.
    [[nodiscard]] QString whyNot() const;
    void verify(RankId rank, bool wholeHistory, Handler done);
    void cancel();
    /// An answer rests on these segments. Returns the verdict so far; the rest follows in the background.
    Verdict noteUse(RankId rank, quint64 first, quint64 last);

  private:
    struct Segments {
        quint64 first = 0;
        quint64 last = 0;
    };
    struct Wish {
        Segments segments;
        Handler done;
    };
    struct Question {
        quint64 segment = 0;
        bool awaited = false;
        std::shared_ptr<TaskGroup> task = std::make_shared<TaskGroup>();
    };
    struct RankState {
        std::vector<Verdict> kept; ///< The latest is last.
        quint64 presentStop = 0;   ///< The verdicts with `toPresent` belong to this stop of the live rank.
        std::list<Wish> wishes;
        std::optional<Segments> used; ///< The last answer has used these.
        std::optional<Question> open;
    };
    /// The kept verdicts on some segments, and the first segment without one.
    struct Coverage {
        std::vector<Verdict> verdicts;
        std::optional<quint64> missing;
    };

    [[nodiscard]] const Target* presentOf(RankId rank) const;
    /// The verdict on a past process that needs no comparison, or can have none.
    [[nodiscard]] std::optional<Verdict> obviousVerdict(const RankProcess* past) const;
    [[nodiscard]] static Coverage coverage(const RankState& state, Segments segments);
    [[nodiscard]] static Segments segmentsOf(const RankProcess& past);
    /// The process of a restored rank is itself a replay, so the time after its last true image is left out.
    void verifyBetweenImages(RankId rank, const RankProcess& restored, Handler done);
    void refresh(RankId rank);
    /// Warns once the segments of the last answer are known to differ. Returns the next one to verify.
    std::optional<quint64> followUse(RankId rank, RankState& state);
    void advance();
    void ask(RankId rank, quint64 segment, bool awaited);
    Task<seek::Answer> askSeeker(RankId rank, verify::Request request) const;
    /// Adds the live process's stop. Its error completes "rank N ...".
    Task<> describePresent(RankId rank, Mark& mark, std::vector<std::uint64_t>& registers) const;
    void takeAnswer(RankId rank, const seek::Answer& answer);
    void withdraw(RankId rank);

    Core& m_core;
    const RankTargets& m_targets;
    const SearchOperation& m_search;
    QTimer m_idle;
    PerJob<std::map<RankId, RankState>> m_ranks;
};

} // namespace stopline::replay
