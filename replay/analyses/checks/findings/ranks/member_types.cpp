#include "replay/analyses/checks/findings/ranks/member_types.h"

#include "replay/model/recording/check_records.h"

namespace stopline::replay {

namespace {

struct TypeBlock {
    std::int64_t offset;
    trace::TypeSignature::Run run;
};

std::vector<TypeBlock> blocksOf(const CheckResults& rank, const trace::CheckRecord& record) {
    constexpr std::int64_t kMostElements = 256;
    constexpr std::int64_t kFurthest = std::int64_t{1} << 48;
    const auto notes = rank.notes(trace::CheckRecord::Kind::Members);
    const auto note = std::ranges::find_if(notes, [&record](const CheckResults::Note& one) {
        return one.call.event == record.call.event && one.call.thread == record.call.thread &&
               (one.count != 0) == record.buffer.output;
    });
    std::vector<TypeBlock> blocks;
    const std::vector<std::int64_t> numbers =
        numbersOf(note != notes.end() ? note->text : std::string_view());
    for (std::span rest(numbers); rest.size() >= trace::kMemberFields;
         rest = rest.subspan(trace::kMemberFields)) {
        if (std::uint64_t(rest[trace::kMemberType]) < trace::basicTypes().size() &&
            rest[trace::kMemberOffset] > -kFurthest && rest[trace::kMemberOffset] < kFurthest) {
            blocks.push_back(
                {rest[trace::kMemberOffset],
                 {std::uint8_t(rest[trace::kMemberType]), std::uint8_t(rest[trace::kMemberTypeBytes]),
                  std::uint32_t(std::clamp<std::int64_t>(rest[trace::kMemberCount], 0, kMostElements))}});
        }
    }
    return blocks;
}

/// The member in which a number begins at this offset in the variable.
const debuginfo::ProgramVariable* memberAt(const debuginfo::ProgramVariable& variable, std::uint64_t offset) {
    // The target of a pointer has no size, and anything may follow its first element.
    if (variable.elementBytes == 0 || offset >= std::max(variable.bytes, variable.elementBytes)) {
        return nullptr;
    }
    const auto found = std::ranges::find_if(variable.members, [&](const debuginfo::ProgramVariable& one) {
        const std::uint64_t inside = offset % variable.elementBytes - one.address;
        return inside < one.bytes && inside % one.elementBytes == 0;
    });
    return found != variable.members.end() ? &*found : nullptr;
}

std::optional<MemberMismatch> compareBlocks(const debuginfo::ProgramVariable& variable, std::uint64_t start,
                                            const std::vector<TypeBlock>& blocks) {
    for (const auto& [offset, run] : blocks) {
        for (std::uint64_t i = 0; i < run.count; ++i) {
            const auto* member = memberAt(variable, start + std::uint64_t(offset) + i * run.bytes);
            if (member != nullptr &&
                !trace::canHold(member->values, member->elementBytes, {1, false, {run}})) {
                MemberMismatch found{run, *member};
                found.member.name.insert(0, variable.name);
                return found;
            }
        }
    }
    return std::nullopt;
}

/// A plain datatype that spans several members may be meant to copy the bytes of the struct.
std::vector<TypeBlock> blockInOneMember(const trace::CheckRecord& record,
                                        const debuginfo::ProgramVariable& variable, std::uint64_t start) {
    const debuginfo::ProgramVariable* member = memberAt(variable, start);
    trace::TypeSignature::Run run = record.sent.runs[0];
    run.count = 1;
    return member != nullptr && record.sent.uniform() &&
                   record.buffer.bytes <= std::max<std::uint64_t>(member->bytes, run.bytes) &&
                   record.buffer.bytes != variable.elementBytes
               ? std::vector{TypeBlock{0, run}}
               : std::vector<TypeBlock>();
}

} // namespace

std::optional<MemberMismatch> findMemberMismatch(const CheckResults& rank, const trace::CheckRecord& record,
                                                 std::span<const debuginfo::ProgramVariable> variables) {
    using enum trace::PlaceUse;
    const trace::BufferPlace& place = record.buffer;
    const bool hasBlocks = place.use == Members || (place.use == Pointer && record.sent.length == 0);
    std::optional<MemberMismatch> first;
    for (const debuginfo::ProgramVariable& variable : variables) {
        if (variable.members.empty() || (!hasBlocks && place.use != Data)) {
            continue;
        }
        const std::uint64_t start = place.use == Pointer ? 0 : place.address - variable.address;
        const auto found = compareBlocks(
            variable, start, hasBlocks ? blocksOf(rank, record) : blockInOneMember(record, variable, start));
        if (!found) {
            return std::nullopt;
        }
        first = first ? first : found;
    }
    return first;
}

} // namespace stopline::replay
