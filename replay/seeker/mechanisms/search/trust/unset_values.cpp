#include "replay/seeker/mechanisms/search/trust/unset_values.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/protocol/wire.h"

#include <algorithm>
#include <cstdlib>
#include <thread>

namespace stopline::seek {

namespace {

constexpr std::size_t kComparedVisits = 2000;

void keepVisits(const Answer& part, std::vector<Visit>& kept) {
    if (kept.size() < kComparedVisits) {
        auto batch = part.result.as<std::vector<Visit>>().value_or(std::vector<Visit>());
        batch.resize(std::min(batch.size(), kComparedVisits - kept.size()));
        std::ranges::move(batch, std::back_inserter(kept));
    }
}

bool areEqualVisits(const Visit& one, const Visit& other) {
    return one.number == other.number && one.event == other.event && one.value.bits == other.value.bits &&
           std::ranges::equal(one.further, other.further, {}, &VisitValue::bits, &VisitValue::bits);
}

/// The factor by which other work slows a replay down.
int slowdownOfHost() {
    constexpr int kMost = 10;
    double load = 0;
    ::getloadavg(&load, 1);
    return std::clamp(int(load / std::max(std::thread::hardware_concurrency(), 1U)), 1, kMost);
}

} // namespace

UnsetValues::UnsetValues(Inquiry& inquiry) : m_inquiry(inquiry), m_publish(inquiry.publish) {
    inquiry.publish = [this](const Answer& part) {
        m_publish(part);
        keepVisits(part, m_visits);
    };
}

void UnsetValues::check(const Search& search, Address code) {
    constexpr std::uint8_t kFill = 0xa5;
    constexpr int kSearchPerCheck = 8;
    constexpr std::chrono::nanoseconds kLeastTime = std::chrono::milliseconds(500);
    // The visits of several threads come in any order.
    if (m_inquiry.trust.state() == trust::State::Incomplete ||
        std::ranges::any_of(m_visits, [](const Visit& one) { return one.thread != 0; })) {
        return;
    }
    const auto time = std::max(kLeastTime * slowdownOfHost(),
                               (std::chrono::steady_clock::now() - m_began) / kSearchPerCheck);
    const std::optional<std::uint64_t> visit = firstChange(search, kFill, time);
    if (!visit) {
        return;
    }
    const std::string number = std::to_string(*visit);
    if (!firstChange(search, 0, 2 * time)) {
        const std::string reason =
            "may have had another value at visit " + number + ", which depends on an unset stack variable";
        m_inquiry.doubts.insert(reason);
        m_inquiry.trust.raise({trust::Sign::Omission, reason, 0, code + 1});
    } else if (!m_inquiry.trust.hasThreads) {
        m_inquiry.trust.raise(
            {trust::Sign::Omission, "has another value at visit " + number + " in each replay", 0, code + 1});
    }
}

std::optional<std::uint64_t> UnsetValues::firstChange(const Search& search, std::uint8_t fill,
                                                      std::chrono::nanoseconds time) const {
    std::vector<Visit> visits;
    Inquiry again = m_inquiry;
    again.order.fill = fill;
    again.publish = [&visits](const Answer& part) { keepVisits(part, visits); };
    again.tick = [this, deadline = std::chrono::steady_clock::now() + time] {
        m_inquiry.tick();
        if (std::chrono::steady_clock::now() > deadline) {
            throw SearchError("has used up its time");
        }
    };
    bool isComplete = false;
    try {
        search(again, kComparedVisits);
        isComplete = true;
    } catch (const SearchError& error) {
        STOPLINE_LOG("in the check for unset values, the rank ", error.what());
    }
    const auto [first, second] = std::ranges::mismatch(m_visits, visits, areEqualVisits);
    if (second != visits.end()) {
        return first != m_visits.end() ? std::min(first->number, second->number) : second->number;
    }
    return isComplete && first != m_visits.end() ? std::optional(first->number) : std::nullopt;
}

} // namespace stopline::seek
