#include "replay/debugger/job/recorder/contribution_outliers.h"

#include "tracelib/format/logs/check_log.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <optional>

namespace stopline::replay {

namespace {

using OutlierReason = ContributionOutlier::Reason;

template <typename Number>
double loadContributed(const std::byte* bytes) {
    Number number;
    std::memcpy(&number, bytes, sizeof number);
    return static_cast<double>(number);
}

template <typename Signed>
double loadContributedInteger(const std::byte* bytes, bool isUnsigned) {
    return isUnsigned ? loadContributed<std::make_unsigned_t<Signed>>(bytes) : loadContributed<Signed>(bytes);
}

std::optional<double> contributedNumber(const trace::BasicType& type, const std::byte* bytes,
                                        std::size_t size) {
    using trace::ValueClass;
    if (type.values == ValueClass::Real || type.values == ValueClass::Complex) {
        if (size == sizeof(float)) {
            return loadContributed<float>(bytes);
        }
        if (size == sizeof(double)) {
            return loadContributed<double>(bytes);
        }
        if (size == sizeof(long double) && type.longDouble) {
            return loadContributed<long double>(bytes);
        }
        return std::nullopt;
    }
    const bool isUnsigned = type.values == ValueClass::Unsigned;
    switch (size) {
    case sizeof(std::int8_t):
        return loadContributedInteger<std::int8_t>(bytes, isUnsigned);
    case sizeof(std::int16_t):
        return loadContributedInteger<std::int16_t>(bytes, isUnsigned);
    case sizeof(std::int32_t):
        return loadContributedInteger<std::int32_t>(bytes, isUnsigned);
    case sizeof(std::int64_t):
        return loadContributedInteger<std::int64_t>(bytes, isUnsigned);
    default:
        return std::nullopt;
    }
}

/// Without the indices of MINLOC and MAXLOC. Empty if the type is unknown.
std::vector<double> contributedNumbers(const trace::Contribution& contribution) {
    using Shape = trace::BasicType::Shape;
    const trace::BasicType& type = trace::basicTypes()[contribution.type];
    const std::string_view operation = trace::operationNames()[contribution.operation];
    std::size_t stride = contribution.elementBytes;
    std::size_t size = stride;
    if (type.shape == Shape::WithIndex) {
        size -= std::min(size, sizeof(int));
    } else if (type.shape == Shape::Two) {
        size /= 2;
        stride = operation.ends_with("LOC") ? stride : size;
    }
    const bool isLogical = operation == "LAND" || operation == "LOR" || operation == "LXOR";
    std::vector<double> numbers;
    for (std::size_t at = 0; contribution.type != 0 && size != 0 && at + stride <= contribution.bytes;
         at += stride) {
        const std::optional<double> number = contributedNumber(type, contribution.data + at, size);
        if (!number) {
            return {};
        }
        numbers.push_back(isLogical ? double(*number != 0) : *number);
    }
    return numbers;
}

/// One element of all members.
class ContributedColumn {
  public:
    ContributedColumn(std::vector<double> values, std::vector<ContributionOutlier>& outliers)
        : m_values(std::move(values)), m_outliers(outliers) {}

    void examine(std::string_view operation) {
        constexpr double kFarSpreads = 10;
        if (!std::ranges::all_of(m_values, [](double value) { return std::isfinite(value); })) {
            addIfRare(OutlierReason::NotFinite, [](double value) { return std::isnan(value); });
            addIfRare(OutlierReason::NotFinite, [](double value) { return std::isinf(value); });
            return;
        }
        std::vector<double> sorted = m_values;
        std::ranges::sort(sorted);
        const double median = sorted[sorted.size() / 2];
        const std::size_t outer = std::min(mostOutliers(), (sorted.size() - 1) / 2);
        const double spread = sorted[sorted.size() - 1 - outer] - sorted[outer];
        addIfRare(OutlierReason::FarOff, [&](double value) {
            return std::abs(value - median) > kFarSpreads * spread || value * median < 0;
        });
        if (operation.starts_with("MIN") || operation == "LAND") {
            addIfRare(OutlierReason::Decides, [&](double value) { return value == sorted.front(); });
        } else if (operation.starts_with("MAX") || operation == "LOR") {
            addIfRare(OutlierReason::Decides, [&](double value) { return value == sorted.back(); });
        }
    }

  private:
    [[nodiscard]] std::size_t mostOutliers() const { return std::max<std::size_t>(m_values.size() / 4, 1); }

    void addIfRare(OutlierReason reason, const auto& standsOut) {
        if (std::size_t(std::ranges::count_if(m_values, standsOut)) > mostOutliers()) {
            return;
        }
        for (std::size_t member = 0; member < m_values.size(); ++member) {
            if (standsOut(m_values[member])) {
                m_outliers.push_back({.member = member, .reason = reason});
            }
        }
    }

    std::vector<double> m_values;
    std::vector<ContributionOutlier>& m_outliers;
};

} // namespace

std::vector<ContributionOutlier> findOutliers(std::span<const trace::Contribution> contributions) {
    std::vector<ContributionOutlier> outliers;
    if (contributions.size() < 2) {
        return outliers;
    }
    std::vector<std::vector<double>> columns(contributedNumbers(contributions.front()).size());
    for (const trace::Contribution& contribution : contributions) {
        const std::vector<double> numbers = contributedNumbers(contribution);
        if (numbers.size() != columns.size()) {
            return outliers;
        }
        for (std::size_t i = 0; i < numbers.size(); ++i) {
            columns[i].push_back(numbers[i]);
        }
    }
    for (std::vector<double>& column : columns) {
        ContributedColumn(std::move(column), outliers)
            .examine(trace::operationNames()[contributions.front().operation]);
    }
    return outliers;
}

} // namespace stopline::replay
