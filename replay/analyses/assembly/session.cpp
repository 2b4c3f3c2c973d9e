#include "replay/analyses/assembly/session.h"

#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/analysis_system.h"

namespace stopline::replay {

struct Session::Parts {
    Parts() {
        debugger.api.explainer = [this]() -> Explainer& {
            if (!explainer) {
                explainer = std::make_unique<Explainer>(debugger.api);
            }
            return *explainer;
        };
    }

    /// A session for the replay of a good run, whose doubts count as this one's.
    std::shared_ptr<const Implementations> createOther() {
        const auto other = std::make_shared<Session>();
        debugger.trust.followGoodRun(other->m_parts->debugger.trust);
        return {other, &other->api()};
    }

    Debugger debugger;
    AnalysisSystem analyses{debugger, [this] { return createOther(); }};
    /// It is the last member, because it uses all interfaces.
    std::unique_ptr<Explainer> explainer;
};

Session::Session() : m_parts(std::make_unique<Parts>()) {}

Session::~Session() {
    m_parts->debugger.shutDown(); // while the receivers of its last events can still call api()
}

const Implementations& Session::api() const {
    return m_parts->debugger.api;
}

} // namespace stopline::replay
