#include "replay/seeker/questions/dispatch/question_table.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"

namespace stopline::seek {

Mark Asked::stop() const {
    return resolveStop(inquiry, search, query.mark);
}

const Question& QuestionTable::find(const Query& query) const {
    const auto found = m_questions.find(query.name());
    return found != m_questions.end() ? found->second : m_unknown;
}

void QuestionTable::refuse(const Asked& /*asked*/, Answer& answer) {
    answer.error = "got a request that it cannot read";
}

void QuestionTable::insert(std::string_view name, Question question) {
    const bool isNew = m_questions.emplace(name, std::move(question)).second;
    STOPLINE_ASSERT(isNew, "each request has its own name, and one handler");
}

} // namespace stopline::seek
