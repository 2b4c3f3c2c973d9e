// Evaluates a term in a stopped thread.
#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/mechanisms/expression/page_cache.h"
#include "replay/seeker/mechanisms/expression/term.h"

#include <algorithm>
#include <cfloat>
#include <cmath>
#include <unordered_map>
#include <utility>

namespace stopline::expression {

namespace {

const char* operatorOfReduction(std::string_view intrinsic) {
    if (intrinsic == "maxval") {
        return ">";
    }
    if (intrinsic == "minval") {
        return "<";
    }
    if (intrinsic == "sum") {
        return "+";
    }
    return "|";
}

/// The result of a reduction so far, as Fortran defines it.
class Accumulator {
  public:
    Accumulator(std::string_view intrinsic, NumberType type)
        : m_type(type), m_operation(operatorOfReduction(intrinsic)) {}

    void add(const Number& element) {
        if (m_result && !isExtreme()) {
            m_result = apply(m_operation, *m_result, element).convertedTo(m_type);
        } else if (!m_result || std::isnan(m_result->real) ||
                   apply(m_operation, element, *m_result).isTrue()) {
            m_result = element; // NaN stays only if all elements are NaN
        }
    }

    [[nodiscard]] Number result() const {
        if (m_result || !isExtreme()) {
            return m_result.value_or(Number{m_type});
        }
        const double huge = m_type.bytes == 4 ? FLT_MAX : DBL_MAX;
        const std::int64_t largest = INT64_MAX >> (64 - 8 * m_type.bytes);
        if (m_type.isReal()) {
            return Number::ofReal(m_operation == "<" ? huge : -huge, m_type.bytes);
        }
        return Number::ofInteger(m_operation == "<" ? largest : ~largest, m_type);
    }

  private:
    [[nodiscard]] bool isExtreme() const { return m_operation == "<" || m_operation == ">"; }

    NumberType m_type;
    std::string_view m_operation;
    std::optional<Number> m_result;
};

/// Values are Number::bits(), as in machine code, because a conversion would change a signalling NaN.
class Interpreter {
  public:
    explicit Interpreter(const ThreadView& thread) : m_thread(thread) {}

    Number numberOf(const Term& term) { return Number::ofBits(bitsOf(term), term->type); }

  private:
    /// The parts of a term are shared, above all the address of an array's descriptor.
    std::uint64_t bitsOf(const Term& term) {
        const Term::Node& node = *term.operator->();
        const bool isKept = node.kind == Term::Kind::Load || node.kind == Term::Kind::Reduction ||
                            (!m_position.empty() && node.size > 1);
        if (node.varies || !isKept) {
            return compute(node);
        }
        const auto known = m_known.find(&node);
        return known != m_known.end() ? known->second : m_known.emplace(&node, compute(node)).first->second;
    }

    static std::uint64_t extended(std::uint64_t bits, NumberType type) {
        type.kind = type.isReal() ? NumberType::Kind::Unsigned : type.kind;
        return Number::ofBits(bits, type).bits();
    }

    std::uint64_t load(std::uint64_t address, NumberType type) {
        const std::string bytes =
            m_position.empty() ? m_thread.read(address, type.bytes) : m_pages.read(address, type.bytes);
        return bytes.size() == type.bytes ? extended(Number::decode(bytes, {}).bits(), type)
                                          : throw NoValue("unreadable memory");
    }

    [[nodiscard]] std::uint64_t inRegister(std::uint64_t number, std::size_t offset) const {
        if (number < processor::kFirstVector) {
            return m_thread.registers.at(number);
        }
        const std::string bytes = m_thread.vectorRegister(unsigned(number - processor::kFirstVector));
        return bytes.size() > offset ? Number::decode(bytes.substr(offset), {}).bits()
                                     : throw NoValue("optimised out");
    }

    std::uint64_t binary(const Term::Node& node) {
        const std::string_view operation = node.text;
        const NumberType type = node.operands[0]->type;
        const std::uint64_t left = bitsOf(node.operands[0]);
        const std::uint64_t right = bitsOf(node.operands[1]);
        if (!type.isReal() && (operation == "+" || operation == "*")) { // most of an address
            return extended(operation == "+" ? left + right : left * right, type);
        }
        if (operation == "<<") {
            return extended(left << right % 64, type);
        }
        if (operation == ">>") {
            return type.kind == NumberType::Kind::Signed ? std::uint64_t(std::int64_t(left) >> right % 64)
                                                         : left >> right % 64;
        }
        return apply(operation, Number::ofBits(left, type), Number::ofBits(right, type)).bits();
    }

    std::uint64_t reduce(const Term::Node& node) {
        constexpr double kMostElements = 1 << 30;
        std::vector<std::int64_t> extents;
        double count = 1;
        for (std::size_t i = 1; i < node.operands.size(); ++i) {
            count *=
                double(extents.emplace_back(std::max<std::int64_t>(numberOf(node.operands[i]).integer, 0)));
        }
        if (count > kMostElements) {
            throw NoValue("too many elements");
        }
        Interpreter inner(m_thread);
        inner.m_position.resize(extents.size());
        Accumulator total(node.text, node.type);
        for (auto left = std::int64_t(count); left > 0; --left) {
            total.add(inner.numberOf(node.operands[0]));
            for (std::size_t i = 0; i < extents.size() && ++inner.m_position[i] == extents[i]; ++i) {
                inner.m_position[i] = 0;
            }
        }
        return total.result().bits();
    }

    std::uint64_t compute(const Term::Node& node) {
        using enum Term::Kind;
        const std::vector<Term>& operands = node.operands;
        switch (node.kind) {
        case Constant:
            return node.bits;
        case Register:
        case UpperHalf:
            return inRegister(node.bits, node.kind == UpperHalf ? 8 : 0);
        case Load:
            return load(bitsOf(operands[0]), node.type);
        case Bits:
            return extended(bitsOf(operands[0]), node.type);
        case Convert:
            return numberOf(operands[0]).convertedTo(node.type).bits();
        case Binary:
            return binary(node);
        case Logical: {
            const std::uint64_t first = bitsOf(operands[0]);
            return (first != 0) == (node.text == "||") ? first : bitsOf(operands[1]);
        }
        case Checked:
            return bitsOf(operands[0]) != 0 ? bitsOf(operands[1]) : throw NoValue(node.text);
        case Guarded:
            return bitsOf(operands[1]);
        case Fallback:
            try {
                return bitsOf(operands[0]);
            } catch (const NoValue&) {
                return bitsOf(operands[1]);
            }
        case AtEntry:
            return m_thread.entry != nullptr ? Interpreter(*m_thread.entry).bitsOf(operands[0])
                                             : throw NoValue("optimised out");
        case Select:
            return bitsOf(operands[bitsOf(operands[0]) != 0 ? 1 : 2]);
        case Root:
            return Number::ofReal(std::sqrt(numberOf(operands[0]).asReal())).bits();
        case Counter:
            return std::uint64_t(m_thread.counters.at(node.bits));
        case Position:
            return std::uint64_t(m_position.at(node.bits));
        case Reduction:
            return reduce(node);
        case Missing:
        case Failure:
        case Input:
            break;
        }
        throw NoValue(node.text);
    }

    const ThreadView& m_thread;
    PageCache m_pages{m_thread};
    std::unordered_map<const Term::Node*, std::uint64_t> m_known;
    std::vector<std::int64_t> m_position; ///< empty outside of reductions
};

} // namespace

Number Term::operator()(const ThreadView& thread) const {
    return Interpreter(thread).numberOf(*this);
}

} // namespace stopline::expression
