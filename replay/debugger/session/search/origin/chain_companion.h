#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/session/api/interface.h"

#include <functional>

namespace stopline::replay {

/// Follows the counterpart of the user's chain in a good run, in step with OriginCommands, and compares the
/// two. The analyses own the implementation. This base class serves a debugger without them, and is never
/// active.
class ChainCompanion : public Interface {
  public:
    using SourceFinder = std::function<QString(const QString&)>;
    struct Comparison {
        bool hasFailed = false;
        quint64 termFirst =
            0; ///< Unless it is 0, both runs must show this term of a sum before they compare.
    };

    /// True while it follows a counterpart.
    [[nodiscard]] virtual bool active() const { return false; }
    /// Prepares for a new chain.
    virtual void begin(const GoodRun& /*good*/, const SourceFinder& /*findSource*/) {}
    /// Starts at a choice whose query holds in the good run.
    virtual void startAt(const OriginChoice& /*theirs*/) {}
    /// The user's chain is about to follow this choice. It stops if that has no counterpart.
    virtual void follow(const OriginChoice& /*choice*/) {}
    virtual void showTerm(quint64 /*term*/) {}
    /// Ends its search and its comparison. The replay stays for the next chain.
    virtual void stop() {}
    /// Ends the replay too.
    virtual void close() {}

    /// Adds the comparison of the last link to `chain`. `choice` has led to that link, if it is known.
    virtual Task<Comparison> compare(OriginChain& /*chain*/, std::optional<OriginChoice> /*choice*/) {
        co_return Comparison{};
    }
    /// Adds the comparison of a stop to `chain`. `call` is the rank's last one with a counterpart.
    virtual Task<> compareStop(OriginChain& /*chain*/, seek::Mark /*stop*/, EventIndex /*call*/,
                               EventIndex /*goodCall*/) {
        co_return Unit{};
    }
};

} // namespace stopline::replay
