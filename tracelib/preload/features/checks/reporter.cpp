#include "tracelib/preload/features/checks/reporter.h"

#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstdarg>
#include <cstdio>

namespace stopline::preload {

namespace {

CheckRecord plainRecord(CheckRecord::Kind kind, const CallMark& call, std::uint64_t count,
                        std::string_view text) {
    CheckRecord record;
    record.kind = kind;
    record.call = call;
    record.count = count;
    record.text = text;
    return record;
}

} // namespace

void Reporter::write(CheckRecord::Kind kind, const CallMark& call, std::uint64_t count,
                     std::string_view text) {
    write(plainRecord(kind, call, count, text));
}

bool Reporter::writeBulk(CheckRecord::Kind kind, const CallMark& call, std::uint64_t count,
                         std::string_view text) {
    return writeBulk(plainRecord(kind, call, count, text));
}

bool Reporter::writeBulk(const CheckRecord& record) {
    constexpr std::size_t kMostBulkBytes = trace::kValueBytes / 2;
    constexpr std::size_t kItemHeaderBytes = 3;
    const std::size_t used = m_bulkBytes < kMostBulkBytes ? trace::encodeCheckRecord(record, m_encoded) : 0;
    if (used == 0) {
        return false;
    }
    noteCheck({m_encoded, used});
    m_bulkBytes += used + kItemHeaderBytes;
    if (m_bulkBytes >= kMostBulkBytes) {
        write(CheckRecord::Kind::Limit, {rank.recorder.lastEvent(), 0, 0, false}, 0);
    }
    return true;
}

NumberList& Reporter::numbers() {
    m_numbers.clear();
    return m_numbers;
}

void Reporter::write(const CheckRecord& record) {
    std::byte bytes[1024];
    if (const std::size_t used = trace::encodeCheckRecord(record, bytes)) {
        noteCheck({bytes, used});
    }
}

void Reporter::report(RankProblem problem, const CallMark& call, const CallMark& other, const char* format,
                      ...) {
    std::uint32_t& repeats =
        m_repeats[(call.stack != 0 ? call.stack : call.site) << 8U | std::uint8_t(problem)];
    if (repeats == trace::kMostRepeats) {
        return;
    }
    ++repeats;
    char text[512];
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
