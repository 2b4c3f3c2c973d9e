#include "app/verbs/questions/question_line.h"

#include <cstdlib>

using namespace stopline::app;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const QString text = QString::fromUtf8(reinterpret_cast<const char*>(data), qsizetype(size));
    const QuestionLine line = QuestionLine::parse(text);
    if (!text.trimmed().startsWith(line.subject) || (line.listsAll && line.wantsSummary)) {
        std::abort();
    }
    if (const auto values = ValuesLine::parse(line.subject)) {
        for (const QString& expression : values->expressions) {
            if (expression.isEmpty() || !text.contains(expression) || values->line < 1) {
                std::abort();
            }
        }
    }
    return 0;
}
