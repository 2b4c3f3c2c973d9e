#include "replay/seeker/mechanisms/flow/arithmetic.h"

#include <algorithm>
#include <cmath>
#include <sstream>

namespace stopline::flow {

namespace {

template <typename Number>
Number fromBytes(std::string_view bytes) {
    Number value{};
    bytes.copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
}

double sourceValue(const Flow& flow, std::size_t source) {
    return source < flow.from.size() ? realOf(flow.from[source].value) : 0;
}

template <typename Real>
std::string compute(const Flow& flow) {
    const auto a = Real(sourceValue(flow, 0));
    const auto b = Real(sourceValue(flow, 1));
    const auto c = Real(sourceValue(flow, 2));
    const auto bytes = [](Real value) {
        return std::string(reinterpret_cast<const char*>(&value), sizeof value);
    };
    switch (flow.operation) {
    case Operation::Add:
        return bytes(a + b);
    case Operation::Subtract:
        return bytes(a - b);
    case Operation::Multiply:
        return bytes(a * b);
    case Operation::Divide:
        return bytes(a / b);
    case Operation::Root:
        return bytes(std::sqrt(a));
    case Operation::MultiplyAdd:
        return bytes(std::fma(flow.negatesProduct && !std::isnan(a) ? -a : a, b,
                              flow.negatesAddend && !std::isnan(c) ? -c : c));
    case Operation::Minimum:
    case Operation::Maximum:
        return bytes(chosenSource(flow) == 0 ? a : b);
    case Operation::Convert:
        return bytes(a);
    default:
        return {};
    }
}

bool isSignalling(const Part& part) {
    const unsigned quietBit = part.size == 4 ? 22 : 51;
    return std::isnan(realOf(part.value)) && (fromBytes<std::uint64_t>(part.value) >> quietBit & 1) == 0;
}

/// Empty unless the flow has one or two scalar sources.
std::vector<double> operandsOf(const Flow& flow) {
    if (flow.from.empty() || flow.from.size() > 2 || flow.from.front().size > sizeof(double)) {
        return {};
    }
    const auto valueOf = flow.real ? realOf : integerOf;
    const std::string constant(reinterpret_cast<const char*>(&flow.constant), flow.from.front().size);
    return {valueOf(flow.from.front().value), valueOf(flow.from.size() == 2 ? flow.from[1].value : constant)};
}

const char* infixOf(Operation operation) {
    switch (operation) {
    case Operation::Add:
        return " + ";
    case Operation::Subtract:
        return " - ";
    case Operation::Multiply:
        return " * ";
    default:
        return " / ";
    }
}

} // namespace

double realOf(std::string_view bytes) {
    if (bytes.size() == 4) {
        return double(fromBytes<float>(bytes));
    }
    return bytes.size() == 8 ? fromBytes<double>(bytes) : 0;
}

double integerOf(std::string_view bytes) {
    const std::size_t unused = 64 - 8 * std::clamp<std::size_t>(bytes.size(), 1, 8);
    return double(std::int64_t(fromBytes<std::uint64_t>(bytes) << unused) >> unused);
}

std::string resultOf(const Flow& flow) {
    if (!flow.real) {
        return "";
    }
    if (flow.to.size == 4) {
        return compute<float>(flow);
    }
    if (flow.to.size == 8) {
        return compute<double>(flow);
    }
    return "";
}

std::size_t chosenSource(const Flow& flow) {
    const double a = sourceValue(flow, 0);
    const double b = sourceValue(flow, 1);
    const bool choosesFirst = flow.operation == Operation::Minimum ? a < b : a > b;
    return choosesFirst ? 0 : 1;
}

std::uint32_t exceptionOf(const Flow& flow) {
    const double result = realOf(resultOf(flow));
    const auto anySource = [&flow](bool (*test)(double)) {
        return std::ranges::any_of(flow.from, [test](const Part& one) { return test(realOf(one.value)); });
    };
    if (std::isfinite(result) || flow.operation == Operation::Minimum ||
        flow.operation == Operation::Maximum) {
        return 0;
    }
    if (std::isnan(result)) {
        return std::ranges::any_of(flow.from, isSignalling) ||
                       !anySource([](double x) { return std::isnan(x); })
                   ? kInvalid
                   : 0;
    }
    if (anySource([](double x) { return std::isinf(x); })) {
        return 0;
    }
    return flow.operation == Operation::Divide && sourceValue(flow, 1) == 0 ? kDivisionByZero : kOverflow;
}

std::string formulaOf(const Flow& flow) {
    const double a = sourceValue(flow, 0);
    const double b = sourceValue(flow, 1);
    std::ostringstream text;
    if (std::ranges::any_of(flow.from, isSignalling)) {
        text << "arithmetic on a signalling NaN";
    } else if (flow.operation == Operation::Root) {
        text << "sqrt(" << a << ')';
    } else if (flow.operation == Operation::Convert) {
        text << "the conversion of " << a;
    } else if (flow.operation == Operation::MultiplyAdd) {
        text << (flow.negatesProduct ? -a : a) << " * " << b << (flow.negatesAddend ? " - " : " + ")
             << sourceValue(flow, 2);
    } else {
        text << a << infixOf(flow.operation) << b;
    }
    return text.str();
}

std::vector<double> comparedBy(const Flow& flow) {
    return flow.operation == Operation::Compare ? operandsOf(flow) : std::vector<double>();
}

std::string overflowOf(const Flow& flow) {
    // Larger constants belong to hashes, random numbers and the compiler's own divisions.
    constexpr std::int64_t kLargestConstant = 1 << 20;
    const bool adds = flow.operation == Operation::Add;
    const std::vector<double> both = operandsOf(flow);
    if (flow.real || flow.to.size != sizeof(std::int32_t) ||
        (!adds && flow.operation != Operation::Multiply) || both.empty() || both[0] <= 0 || both[1] <= 0 ||
        flow.constant > kLargestConstant || (adds ? both[0] + both[1] : both[0] * both[1]) <= INT32_MAX) {
        return {};
    }
    return std::to_string(std::int64_t(both[0])) + (adds ? " + " : " * ") +
           std::to_string(std::int64_t(both[1]));
}

} // namespace stopline::flow
