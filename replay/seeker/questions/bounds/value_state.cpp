#include "replay/seeker/questions/bounds/value_state.h"

#include <algorithm>
#include <utility>

namespace stopline::bounds {

namespace {

constexpr std::int64_t kSlotBytes = sizeof(Address);
constexpr auto kSlotOf = &std::pair<Slot, Value>::first;

/// A loop keeps the constant with which it was entered.
Value joined(const Value& old, const Value& other, bool closesLoop) {
    if (old.base != other.base || old.base == kUnknown) {
        return {};
    }
    const bool differs = old.offset != other.offset;
    const Address change =
        Address(std::max(old.offset, other.offset)) - Address(std::min(old.offset, other.offset));
    const auto step = std::uint32_t(old.base != kNumber ? std::min<Address>(change, UINT32_MAX) : 0);
    return {old.base, old.offset, old.isIndexed || other.isIndexed || differs,
            std::max({old.spread, other.spread, closesLoop ? 0 : step}),
            std::max({old.step, other.step, step})};
}

} // namespace

Value FlowContext::define(const Base& base) {
    const bool isPushed = base.kind == Base::Kind::Argument && base.from.base == kFrame;
    const auto [known, isNew] = baseIds.try_emplace(
        {base.instruction, base.kind, isPushed ? -base.from.offset : std::int64_t(base.reg)},
        BaseId(bases.size()));
    (isNew ? bases.emplace_back() : bases[known->second]) = base;
    return {known->second};
}

/// Memory without a variable is taken to reach up to the next one. Compilers put their spills below both.
void FlowContext::escape(const Value& pointer) {
    std::pair<std::int64_t, std::int64_t> extent(pointer.offset, 0);
    if (pointer.base == kFrame) {
        const auto next = variables.upper_bound(pointer.offset);
        if (next != variables.begin() && std::prev(next)->second > pointer.offset) {
            extent = *std::prev(next);
        } else if (next != variables.end()) {
            extent.second = std::min<std::int64_t>(next->first, 0);
        }
    }
    if (extent.first < extent.second) {
        escaped.try_emplace({pointer.base, extent.first}, extent.second);
    }
}

bool FlowContext::hasEscaped(Slot slot) const {
    const auto next = escaped.upper_bound(slot);
    return next != escaped.begin() && std::prev(next)->first.first == slot.first &&
           std::prev(next)->second > slot.second;
}

/// A word from elsewhere may be a pointer or a number. Beside a certain pointer, it is a number.
Value FlowContext::sum(Value one, Value other) const {
    const auto certainty = [this](const Value& value) {
        if (value.base == kNumber) {
            return 0;
        }
        return bases[value.base].kind >= Base::Kind::Argument ? 1 : 2;
    };
    if (certainty(one) < certainty(other)) {
        std::swap(one, other);
    }
    if (one.base == kUnknown || other.base == kUnknown ||
        (other.base != kNumber && certainty(one) == certainty(other))) {
        return {};
    }
    return {one.base, std::int64_t(Address(one.offset) + Address(other.offset)),
            one.isIndexed || other.isIndexed || other.base != kNumber, std::max(one.spread, other.spread),
            std::max(one.step, other.step)};
}

bool ValueState::join(const ValueState& other, bool closesLoop) {
    bool changed = std::erase_if(m_slots, [&](const auto& one) { return !other.inSlot(one.first); }) != 0;
    const auto update = [&](Value& value, const Value& arriving) {
        const Value both = joined(value, arriving, closesLoop);
        changed = std::exchange(value, both) != both || changed;
    };
    for (std::size_t i = 0; i < m_registers.size(); ++i) {
        update(m_registers[i], other.m_registers[i]);
    }
    for (auto& [slot, value] : m_slots) {
        update(value, other.inSlot(slot).value_or(Value()));
    }
    return changed;
}

std::optional<Holder> ValueState::holderOf(BaseId base) const {
    for (unsigned number = 0; number < m_registers.size(); ++number) {
        const Value& value = m_registers[number];
        if (value.base == base && value.isExact() && value.offset > INT32_MIN && value.offset < INT32_MAX) {
            return Holder{number, value.offset};
        }
    }
    return std::nullopt;
}

std::optional<Way> ValueState::wayTo(BaseId base, const FlowContext& context) const {
    constexpr std::size_t kMostLoads = 8;
    Way way;
    while (base != kStatic && !holderOf(base)) {
        const auto slot = std::ranges::find(m_slots, Value{base}, &std::pair<Slot, Value>::second);
        const Value from =
            slot != m_slots.end() ? Value{slot->first.first, slot->first.second} : context.bases[base].from;
        if (!from.isExact() || way.loads.size() == kMostLoads) {
            return std::nullopt;
        }
        way.loads.insert(way.loads.begin(), from.offset);
        base = from.base;
    }
    way.start = holderOf(base);
    return way;
}

std::optional<Value> ValueState::inSlot(Slot slot) const {
    const auto found = std::ranges::lower_bound(m_slots, slot, {}, kSlotOf);
    return found != m_slots.end() && found->first == slot ? std::optional(found->second) : std::nullopt;
}

void ValueState::store(Slot slot, std::int64_t bytes, const std::optional<Value>& value) {
    const auto place = m_slots.erase(
        std::ranges::upper_bound(m_slots, Slot(slot.first, slot.second - kSlotBytes), {}, kSlotOf),
        std::ranges::lower_bound(m_slots, Slot(slot.first, slot.second + bytes), {}, kSlotOf));
    if (value && bytes == kSlotBytes) {
        m_slots.emplace(place, slot, *value);
    }
}

} // namespace stopline::bounds
