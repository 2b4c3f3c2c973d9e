// What the threads of a replay are doing, at the point up to which their streams have been read.
#pragma once

#include "replay/seeker/questions/data_races/access_history.h"
#include "replay/seeker/questions/data_races/dependences.h"
#include "replay/seeker/questions/data_races/known_functions.h"

namespace stopline::races {

using translation::CallRecord;

/// One execution of a parallel region.
struct Team {
    Address code = 0;
    /// It is shared with the races that count only if the team has several threads.
    std::shared_ptr<int> size = std::make_shared<int>();
    VectorClock barriers[2] = {}; ///< they alternate, since a thread can be one barrier ahead
    VectorClock ordered = {};
    VectorClock reduction = {};
    VectorClock end = {};
    std::vector<std::uint64_t> handles = {}; ///< These handles are valid until the region ends.
};

/// An implicit or explicit task of OpenMP. Each POSIX thread has one too.
struct Task {
    std::shared_ptr<Team> team = {};
    unsigned barriers = 0; ///< The number of barriers that its team had passed.
    bool isExplicit = false;
    bool isFinal = false;
    Dependences::Edges edges = {};
    std::vector<SharedClock> groups = {}; ///< the innermost one last
    SharedClock children = {};
    Dependences dependences = {};
};

/// A task on a thread's stack.
struct Activation {
    std::shared_ptr<Task> task = std::make_shared<Task>();
    std::shared_ptr<Strand> strand = {};
    bool ownsStrand = false; ///< otherwise it continues that of the activation before it
    bool isChecked = true;   ///< false if its order with the others is not known
    Address stackTop = 0;
    Address data = 0; ///< the runtime's memory for its private variables
    std::uint64_t dataBytes = 0;
};

/// A call or callback that has not returned.
struct OpenCall {
    CallRecord record;
    KnownFunction function = {};
    std::shared_ptr<Team> team = {};
    std::vector<SharedClock> awaited = {}; ///< at its return
    std::size_t activations = 0;           ///< before a callback

    [[nodiscard]] bool isCallback() const { return record.site == translation::kCallbackSite; }
};

struct Thread {
    std::uint32_t number = 0;
    std::uint32_t steps = 0;
    Address stackBegin = 0;
    Address stackUsed = 0;   ///< no access below it has a history
    int initialisations = 0; ///< of static variables; later uses test only an ordinary flag
    bool hasEnded = false;   ///< only the destructors of its storage are left
    Address tailCall = 0;    ///< its latest jump into a library, plus 1
    std::vector<OpenCall> calls = {};
    std::vector<Activation> activations = {};

    [[nodiscard]] Strand& strand() const { return *activations.back().strand; }
    [[nodiscard]] Task& task() const { return *activations.back().task; }
    [[nodiscard]] bool isInRuntime() const { return !calls.empty() && !calls.back().isCallback(); }
    void noteUse(Address address) {
        stackUsed = address >= stackBegin && address < stackUsed ? address : stackUsed;
    }
};

} // namespace stopline::races
