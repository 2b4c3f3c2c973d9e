#include "tracelib/preload/checks/reporter.h"

#include "tracelib/preload/inputs/values.h"

#include <cstdarg>
#include <cstdio>

namespace stopline::preload {

void Reporter::write(const CheckRecord& record) {
    std::byte bytes[1024];
    if (const std::size_t used = trace::encodeCheckRecord(record, bytes)) {
        noteCheck({bytes, used});
    }
}

void Reporter::report(RankProblem problem, const CallMark& call, const CallMark& other, const char* format,
                      ...) {
    std::uint32_t& repeats = m_repeats[call.site << 8U | std::uint8_t(problem)];
    if (repeats == trace::kMostRepeats) {
        return;
    }
    ++repeats;
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    std::vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    CheckRecord record;
    record.kind = CheckRecord::Kind::Problem;
    record.problem = problem;
    record.call = call;
    record.other = other;
    record.text = text;
    write(record);
}

} // namespace stopline::preload
