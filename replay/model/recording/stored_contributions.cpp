#include "replay/model/recording/stored_contributions.h"

#include "tracelib/format/logs/check_log.h"
#include "tracelib/format/logs/values.h"

#include <cstring>
#include <vector>

namespace stopline::replay {

namespace {

/// The first byte of a Check item that holds contributions. No check record begins with it.
constexpr char kContributionsTag = 127;
static_assert(int(trace::CheckRecord::Kind::Count) < kContributionsTag);

trace::ValueReader valueReaderOf(std::string_view values) {
    return {reinterpret_cast<const std::byte*>(values.data()), values.size()};
}

bool isSoundContribution(const trace::Contribution& one) {
    return one.bytes <= sizeof one.data && one.operation < trace::operationNames().size() &&
           one.type < trace::basicTypes().size();
}

} // namespace

void appendContributions(std::string& values, std::string_view chunk) {
    const std::string record = kContributionsTag + std::string(chunk);
    if (std::ssize(record) > trace::kMaxRandomBytes) {
        return;
    }
    std::int64_t lastLength = 0;
    for (trace::ValueReader log = valueReaderOf(values); log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() == trace::ValueKind::Check) {
            lastLength = log.value();
        }
    }
    // A writer that has just put an item of the last length continues the log.
    std::vector<std::byte> item(trace::ValueWriter::kItemBytes + trace::kMaxRandomBytes);
    const std::vector<std::byte> filler(trace::kMaxRandomBytes);
    trace::ValueWriter writer;
    writer.put(item.data(), trace::ValueKind::Check, 0, lastLength, filler.data());
    const std::size_t used = writer.put(item.data(), trace::ValueKind::Check, 0, std::ssize(record),
                                        reinterpret_cast<const std::byte*>(record.data()));
    values.append(reinterpret_cast<const char*>(item.data()), used);
}

StoredContributions::StoredContributions(std::string_view values) {
    for (trace::ValueReader log = valueReaderOf(values); log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() != trace::ValueKind::Check || log.value() <= 0 ||
            log.bytes()[0] != std::byte{kContributionsTag}) {
            continue;
        }
        trace::Contribution one;
        for (std::size_t at = 1; at + sizeof one <= std::size_t(log.value()); at += sizeof one) {
            std::memcpy(&one, log.bytes() + at, sizeof one);
            if (isSoundContribution(one)) {
                m_byEvent[one.event] = one;
            }
        }
    }
}

const trace::Contribution* StoredContributions::at(std::uint64_t event) const {
    const auto found = m_byEvent.find(event);
    return found != m_byEvent.end() ? &found->second : nullptr;
}

std::string StoredContributions::bytesAt(std::uint64_t event, std::uint64_t offset, std::size_t count) const {
    const trace::Contribution* one = at(event);
    if (one == nullptr || offset > one->bytes || count > one->bytes - offset) {
        return {};
    }
    return {reinterpret_cast<const char*>(one->data) + offset, count};
}

} // namespace stopline::replay
