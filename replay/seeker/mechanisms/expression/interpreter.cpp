// Evaluates a term in a stopped thread.
#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/mechanisms/expression/columns.h"
#include "replay/seeker/mechanisms/expression/page_cache.h"
#include "replay/seeker/mechanisms/expression/term.h"

#include <algorithm>
#include <bit>
#include <cfloat>
#include <cmath>
#include <numeric>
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

/// Inlined into its caller, GCC keeps the sum in memory, which takes three times as long.
[[gnu::noinline]] double sumOfDoubles(double sum, std::span<const std::uint64_t> elements) {
    for (const std::uint64_t bits : elements) {
        sum += std::bit_cast<double>(bits);
    }
    return sum;
}

/// The result of a reduction so far, as Fortran defines it.
class Accumulator {
  public:
    Accumulator(std::string_view intrinsic, NumberType type)
        : m_type(type), m_operation(operatorOfReduction(intrinsic)) {}

    void add(std::span<const std::uint64_t> elements) {
        if (m_type.isReal() && m_type.bytes == sizeof(double)) {
            addDoubles(elements);
        } else if (!m_type.isReal() && m_operation == "+") {
            const std::uint64_t sum = std::accumulate(elements.begin(), elements.end(), std::uint64_t{0});
            add(Number::ofBits(sum, m_type));
        } else {
            for (const std::uint64_t bits : elements) {
                add(Number::ofBits(bits, m_type));
            }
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
    void add(const Number& element) {
        if (m_result && !isExtreme()) {
            m_result = apply(m_operation, *m_result, element).convertedTo(m_type);
        } else if (!m_result || std::isnan(m_result->real) ||
                   apply(m_operation, element, *m_result).isTrue()) {
            m_result = element; // NaN stays only if all elements are NaN
        }
    }

    /// It gives the same result as add() for each.
    void addDoubles(std::span<const std::uint64_t> elements) {
        double result = m_result ? m_result->real : std::bit_cast<double>(elements.front());
        elements = elements.subspan(m_result ? 0 : 1);
        if (isExtreme()) {
            const double sign = m_operation == ">" ? 1 : -1;
            for (const std::uint64_t bits : elements) {
                const auto element = std::bit_cast<double>(bits);
                if (std::isnan(result) || sign * element > sign * result) {
                    result = element;
                }
            }
        } else {
            result = sumOfDoubles(result, elements);
        }
        m_result = Number::ofReal(result);
    }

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

    void forEachElement(const Term& element, std::span<const Term> lengths, Term::Order order,
                        const Term::ElementVisitor& visit) {
        constexpr double kMostElements = 0x1p34;
        std::vector<std::int64_t> extents;
        double count = 1;
        for (const Term& length : lengths) {
            count *= double(extents.emplace_back(std::max<std::int64_t>(numberOf(length).integer, 0)));
        }
        if (count > kMostElements) {
            throw NoValue("too many elements");
        }
        if (count == 0) {
            return;
        }
        if (extents.empty()) {
            extents.push_back(1);
        }
        std::vector<std::size_t> dimensions(extents.size());
        std::iota(dimensions.begin(), dimensions.end(), 0);
        if (order == Term::Order::LastFastest) {
            std::ranges::reverse(dimensions);
        }
        Interpreter inner(m_thread);
        inner.m_position.resize(extents.size());
        do {
            inner.visitRow(element, dimensions.front(), extents[dimensions.front()], visit);
        } while (inner.advance(std::span(dimensions).subspan(1), extents));
    }

  private:
    /// Consecutive elements of one row, which are computed together.
    struct Run {
        std::size_t dimension = 0;
        std::int64_t first = 0;
        std::size_t length = 0;
    };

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
        Accumulator total(node.text, node.type);
        forEachElement(node.operands[0], std::span(node.operands).subspan(1), Term::Order(node.bits),
                       [&total](std::span<const std::uint64_t> elements) { total.add(elements); });
        return total.result().bits();
    }

    /// Goes to the next row. Returns false after the last one.
    bool advance(std::span<const std::size_t> dimensions, const std::vector<std::int64_t>& extents) {
        for (const std::size_t dimension : dimensions) {
            if (++m_position[dimension] < extents[dimension]) {
                return true;
            }
            m_position[dimension] = 0;
        }
        return false;
    }

    void visitRow(const Term& element, std::size_t dimension, std::int64_t length,
                  const Term::ElementVisitor& visit) {
        constexpr std::int64_t kLongestRun = 8192;
        for (std::int64_t first = 0; first < length; first += kLongestRun) {
            m_run = {.dimension = dimension,
                     .first = first,
                     .length = std::size_t(std::min(kLongestRun, length - first))};
            visit(columnOf(element));
        }
    }

    std::uint64_t bitsInRun(const Term& term, std::size_t index) {
        m_position[m_run.dimension] = m_run.first + std::int64_t(index);
        return bitsOf(term);
    }

    /// Returns nothing unless the addresses are near each other, and equally far apart.
    std::optional<Column> loadTogether(const Term::Node& load) {
        constexpr std::uint64_t kWidestStride = 1024;
        constexpr std::size_t kShortestRun = 16; // shorter ones share the cached pages
        if (m_run.length < kShortestRun || !isLinear(load.operands[0], m_run.dimension)) {
            return std::nullopt;
        }
        const std::uint64_t first = bitsInRun(load.operands[0], 0);
        const std::uint64_t span = bitsInRun(load.operands[0], m_run.length - 1) - first;
        const std::uint64_t stride = span / (m_run.length - 1);
        if (stride > kWidestStride || stride * (m_run.length - 1) != span) {
            return std::nullopt;
        }
        const std::string bytes = m_thread.read(first, span + load.type.bytes);
        if (bytes.size() != span + load.type.bytes) {
            throw NoValue("unreadable memory");
        }
        return decodeColumn(bytes, m_run.length, stride, load.type);
    }

    /// Gives bitsOf() for each element of the run.
    Column columnOf(const Term& term) {
        using enum Term::Kind;
        const Term::Node& node = *term.operator->();
        if (!node.varies) {
            return Column(m_run.length, bitsOf(term));
        }
        if (std::optional<Column> loaded = node.kind == Load ? loadTogether(node) : std::nullopt) {
            return *std::move(loaded);
        }
        if (node.kind == Bits) {
            return extendColumn(columnOf(node.operands[0]), node.type);
        }
        if (node.kind == Convert) {
            return convertColumn(columnOf(node.operands[0]), node.operands[0]->type, node.type);
        }
        if (node.kind == Binary && node.text != "<<" && node.text != ">>") {
            return applyToColumns(node.text, node.operands[0]->type, columnOf(node.operands[0]),
                                  columnOf(node.operands[1]));
        }
        Column column(m_run.length);
        for (std::size_t i = 0; i < column.size(); ++i) {
            column[i] = bitsInRun(term, i);
        }
        return column;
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
    Run m_run;
};

} // namespace

void Term::forEachElement(const ThreadView& thread, std::span<const Term> extents, Order order,
                          const ElementVisitor& visit) const {
    Interpreter(thread).forEachElement(*this, extents, order, visit);
}

Number Term::operator()(const ThreadView& thread) const {
    return Interpreter(thread).numberOf(*this);
}

} // namespace stopline::expression
