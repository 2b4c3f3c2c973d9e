#include "replay/seeker/questions/dispatch/answer_cache.h"

#include "replay/protocol/wire.h"

#include <algorithm>

namespace stopline::seek {

std::string AnswerCache::keyOf(const Query& query, const Inquiry& inquiry, const Replays& replays) {
    using enum OriginRequest::Kind;
    const OriginRequest::Kind kind = query.origin().value_or(OriginRequest()).kind;
    if (kind != Operand && kind != SentOrigin && kind != SentValue && kind != Operation) {
        return {};
    }
    std::vector<std::uint64_t> history{inquiry.context.end.calls, replays.assignments().size()};
    for (const Root& root : replays.roots()) {
        history.insert(history.end(), {root.firstSegment, root.lineage, root.info.assignments});
    }
    return wire::encode(history) + wire::encode(query);
}

const Answer* AnswerCache::find(const std::string& key) const {
    const auto found = std::ranges::find(m_answers, key, &std::pair<std::string, Answer>::first);
    return found != m_answers.end() ? &found->second : nullptr;
}

void AnswerCache::add(const std::string& key, const Answer& answer) {
    constexpr std::size_t kMostAnswers = 32;
    if (key.empty() || !answer.error.empty()) {
        return;
    }
    const Provenance found = answer.resultOf<OriginRequest>();
    if (found.computation.gap.empty() &&
        std::ranges::count(found.links, Link::Kind::Unknown, &Link::kind) == 0) {
        m_answers.emplace_front(key, answer);
        m_answers.resize(std::min(m_answers.size(), kMostAnswers));
    }
}

} // namespace stopline::seek
