#include "replay/debugger/job/clients/rank_debug_build.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/gdb/gdb_libraries.h"
#include "replay/protocol/question_protocol.h"
#include "replay/protocol/search_requests.h"

namespace stopline::replay {

void RankDebugBuild::select(int number, const QString& path) {
    if (std::exchange(m_number, number) != number) {
        m_path = path;
        setRun({});
    }
}

void RankDebugBuild::setRun(debug_build::Run run) {
    m_run = std::move(run);
    auto lines = std::make_unique<SourceLines>();
    for (const debug_build::Module& code : m_run.modules) {
        lines->addModule(code.begin, code.end, code.offset, code.path, code.buildId);
    }
    m_lines = std::move(lines);
}

void RankDebugBuild::route(seek::Query& query) const {
    using enum seek::OriginRequest::Kind;
    const auto origin = query.origin();
    const bool startsAtCall =
        query.is<seek::CallStackRequest>() ||
        (origin && (origin->kind == SentOrigin || origin->kind == SentValue || origin->kind == WindowOrigin));
    const auto walk = query.as<seek::WalkRequest>();
    const bool coversHistory = query.is<seek::VisitRequest, seek::NanRange, seek::CountRequest,
                                        seek::WhyRequest, seek::PythonStacksRequest>() ||
                               (walk && !walk->function.empty());
    if (m_shown && coversHistory) { // their mark is the end of the history
        query.mark = m_run.failure() != nullptr ? m_run.failure()->spot.moment
                                                : Mark::endOf(m_live.link()->status().replay.calls);
        query.mark.build = m_number;
    } else if (m_shown && startsAtCall) {
        query.mark.build = m_number;
    }
    if (query.mark.build != 0) {
        query.libraries.clear();
        for (const debug_build::Module& code : m_run.modules) {
            if (!mi::isRuntimeLibrary(fromNative(code.path))) {
                query.libraries.push_back(code.path);
            }
        }
    }
}

Target sameCallIn(int build, const Target& target) {
    return {target.place, seek::Mark{.build = build}, StopWhy::Stopline, newStopNumber(), target.alone};
}

} // namespace stopline::replay
