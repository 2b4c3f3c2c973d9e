#include "replay/seeker/mechanisms/flow/bitwise.h"

#include <algorithm>
#include <utility>

namespace stopline::flow {

namespace {

bool changesResult(const Flow& flow, std::size_t source) {
    const unsigned own = 1U << (flow.from.size() - 1 - source);
    for (std::uint64_t bit = 0; bit < 8 * flow.to.size; ++bit) {
        unsigned row = 0;
        for (const Part& one : flow.from) {
            row = row << 1 | (std::uint8_t(one.value.at(bit / 8)) >> bit % 8 & 1U);
        }
        if (((flow.truthTable >> row ^ flow.truthTable >> (row ^ own)) & 1) != 0) {
            return true;
        }
    }
    return false;
}

bool continues(const Part& before, const Part& part) {
    return before.end() == part.at && before.index == part.index &&
           (!isRegister(part.at) || part.at % kRegisterBytes != 0);
}

} // namespace

Flow narrowed(Flow flow, const Part& bytes) {
    const std::uint64_t offset = bytes.at - flow.to.at;
    for (Part& source : flow.from) {
        source = source.piece(offset, bytes.size);
    }
    flow.to = flow.to.piece(offset, bytes.size);
    return flow;
}

bool isMaskedOut(const Flow& flow, std::size_t source) {
    if (flow.truthTable == 0 || changesResult(flow, source)) {
        return false;
    }
    for (std::size_t other = 0; other < flow.from.size(); ++other) {
        if (changesResult(flow, other)) {
            return true;
        }
    }
    return false;
}

bool changesSign(const Flow& flow) {
    const std::uint64_t size = flow.to.size;
    const auto isSignMask = [size](const Part& one) {
        return one.value == std::string(size - 1, '\0') + '\x80' ||
               one.value == std::string(size - 1, '\xff') + '\x7f';
    };
    return flow.operation == Operation::Bitwise &&
           (size == sizeof(double) || (size == sizeof(float) && isVector(flow.to.at))) &&
           std::ranges::any_of(flow.from, isSignMask);
}

void joinCopies(std::vector<Flow>& flows) {
    if (std::ranges::any_of(flows, [](const Flow& one) { return one.operation != Operation::Copy; })) {
        return;
    }
    for (Flow& one : std::exchange(flows, {})) {
        Flow* last = flows.empty() ? nullptr : &flows.back();
        if (last == nullptr || last->from.empty() || one.from.empty() || last->to.size >= sizeof(double) ||
            one.to.at % sizeof(double) == 0 || !continues(last->to, one.to) ||
            !continues(last->from[0], one.from[0])) {
            flows.push_back(std::move(one));
        } else {
            last->to.size = last->from[0].size += one.to.size;
            last->from[0].value += one.from[0].value;
        }
    }
}

} // namespace stopline::flow
