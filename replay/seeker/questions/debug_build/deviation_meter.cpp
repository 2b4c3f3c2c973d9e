#include "replay/seeker/questions/debug_build/deviation_meter.h"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace stopline::debug_build {

namespace {

using trace::ValueClass;

template <typename Number>
Number numberAt(const std::byte* bytes) {
    Number value;
    std::memcpy(&value, bytes, sizeof value);
    return value;
}

template <typename... Arguments>
std::string numberText(Arguments... arguments) {
    char text[40];
    return {text, std::to_chars(text, text + sizeof text, arguments...).ptr};
}

/// The differences in one message.
class MessageScan {
  public:
    MessageScan(const trace::SendSample& sample, const std::byte* original, const std::byte* other)
        : m_sample(sample), m_original(original), m_other(other) {
        const trace::TypeSignature& signature = sample.signature;
        const std::span runs(signature.runs,
                             std::min<std::size_t>(signature.length, std::size(signature.runs)));
        if (std::ranges::any_of(runs, [](const auto& run) {
                return run.type >= trace::basicTypes().size() || run.bytes == 0 || run.count == 0;
            })) {
            return;
        }
        isGuess = runs.empty() || (runs.size() == 1 && runs[0].basic().values <= ValueClass::Character);
        while (isGuess && m_offset < sample.bytes) {
            take(ValueClass::Real, sizeof(double));
        }
        for (bool repeats = true; repeats && m_offset < sample.bytes; repeats = !signature.truncated) {
            std::ranges::for_each(runs, [this](const auto& run) { takeRun(run); });
        }
    }

    SentPair real; ///< the largest
    double distance = 0;
    bool isSingle = false;
    SentPair integer; ///< the first
    double scale = 0;
    bool isGuess = false; ///< the datatype says only "bytes", and they were read as doubles

  private:
    void takeRun(const trace::TypeSignature::Run& run) {
        using Shape = trace::BasicType::Shape;
        const trace::BasicType& type = run.basic();
        const ValueClass values = type.values == ValueClass::Complex ? ValueClass::Real : type.values;
        for (std::uint32_t i = 0; i < run.count && m_offset < m_sample.bytes; ++i) {
            if (type.shape == Shape::WithIndex && run.bytes > sizeof(int)) {
                take(values, run.bytes - sizeof(int));
                take(ValueClass::Raw, sizeof(int)); // rounding decides between equal extremes
            } else if (type.shape == Shape::Two || type.values == ValueClass::Complex) {
                take(values, run.bytes / 2U);
                take(type.values == ValueClass::Complex ? values : ValueClass::Raw,
                     run.bytes - run.bytes / 2U);
            } else {
                take(values, run.bytes);
            }
        }
    }

    void take(ValueClass values, std::size_t bytes) {
        if (m_offset + bytes <= m_sample.bytes && (bytes == 4 || bytes == 8)) {
            if (values == ValueClass::Real) {
                bytes == 4 ? takeReal<float>() : takeReal<double>();
            } else if (values == ValueClass::Unsigned) {
                bytes == 4 ? takeInteger<std::uint32_t>() : takeInteger<std::uint64_t>();
            } else if (values == ValueClass::Signed || values == ValueClass::Logical) {
                bytes == 4 ? takeInteger<std::int32_t>() : takeInteger<std::int64_t>();
            }
        }
        m_offset += bytes;
        ++m_index;
    }

    template <typename Real>
    void takeReal() {
        const auto one = numberAt<Real>(m_original + m_offset);
        const auto two = numberAt<Real>(m_other + m_offset);
        const bool areFinite = std::isfinite(one) && std::isfinite(two);
        // An old address in unused memory reads as a subnormal number.
        const bool areTiny = areFinite && !std::isnormal(one) && !std::isnormal(two);
        const bool areAlike = one == two || areTiny || (std::isnan(one) && std::isnan(two));
        double apart = 0;
        if (!areAlike) {
            apart = areFinite ? std::abs(double{one} - double{two}) : HUGE_VAL;
        }
        // Other members of a structure can look like huge numbers.
        if (areFinite && !(isGuess && areAlike)) {
            scale = std::max({scale, double{std::abs(one)}, double{std::abs(two)}});
        }
        if (apart > distance) {
            distance = apart;
            isSingle = sizeof one == sizeof(float);
            real = {m_sample.event, m_index, numberText(one), numberText(two)};
        }
    }

    template <typename Integer>
    void takeInteger() {
        const auto one = numberAt<Integer>(m_original + m_offset);
        const auto two = numberAt<Integer>(m_other + m_offset);
        const bool mayBeAddresses = sizeof one == sizeof(void*) && std::min(one, two) >= Integer{1} << 22;
        if (one != two && integer.event == 0 && !mayBeAddresses) {
            integer = {m_sample.event, m_index, numberText(one), numberText(two)};
        }
    }

    const trace::SendSample& m_sample;
    const std::byte* m_original;
    const std::byte* m_other;
    std::uint64_t m_offset = 0;
    std::uint64_t m_index = 0;
};

} // namespace

void DeviationMeter::add(const trace::SendSample& sample, const std::byte* original, const std::byte* other) {
    constexpr double kLarge = 1e-3;
    MessageScan scan(sample, original, other);
    if (scan.isGuess ? !(scan.distance < kLarge * scan.scale && std::isnormal(scan.scale))
                     : scan.real.event == 0 && scan.integer.event == 0) {
        return;
    }
    ++m_result.measured;
    SentPair jump =
        m_largest == 0 && scan.real.event == 0 ? scan.integer : SentPair(); // rounding can change a count
    if (scan.real.event != 0) {
        double& scale = m_scales[sample.series];
        scale = std::max(scale, scan.scale);
        // An earlier phase with huge values must not hide the differences of this one.
        const double relative = scan.distance / std::max(scan.scale, std::min(scale, 1.0));
        scan.real.size = numberText(relative, std::chars_format::general, 2);
        if (relative > m_largest) {
            m_largest = relative;
            m_result.largest = scan.real;
        }
        // A residual near zero consists of rounding errors.
        const double certain = scan.distance / std::max(scale, scan.isSingle ? 1e-1 : 1e-5);
        jump = certain > std::max(kLarge, m_rounding * (scan.isSingle ? 1e4 : 1e8)) ? scan.real : jump;
        m_rounding = std::max(m_rounding, certain);
    }
    m_result.jump = m_result.jump.event == 0 ? jump : m_result.jump;
}

} // namespace stopline::debug_build
