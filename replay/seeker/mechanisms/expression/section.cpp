#include "replay/seeker/mechanisms/expression/section.h"

#include "replay/seeker/mechanisms/expression/page_cache.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <dwarf.h>

namespace stopline::expression {

namespace {

bool mentions(const Syntax& syntax, const std::string& name) {
    return (syntax.kind == Syntax::Kind::Name && syntax.text == name) ||
           std::ranges::any_of(syntax.operands, [&name](const Syntax& one) { return mentions(one, name); });
}

/// Equal steps of the counter move the element equally far, unless they change what is read to find it.
bool isLinearIn(const Syntax& syntax, const std::string& counter, bool isPlace) {
    using Kind = Syntax::Kind;
    const std::vector<Syntax>& operands = syntax.operands;
    if (syntax.kind == Kind::Name || !mentions(syntax, counter)) {
        return true;
    }
    if (isPlace) {
        return isLinearIn(operands[0], counter, true) &&
               std::all_of(operands.begin() + 1, operands.end(),
                           [&counter](const Syntax& one) { return isLinearIn(one, counter, false); });
    }
    const bool scales = syntax.kind == Kind::Binary && syntax.text == "*" &&
                        !(mentions(operands[0], counter) && mentions(operands[1], counter));
    return (scales || syntax.text == "+" || syntax.text == "-") &&
           std::ranges::all_of(operands,
                               [&counter](const Syntax& one) { return isLinearIn(one, counter, false); });
}

/// The subscripts of an accessor need not move its element evenly.
bool needsNoAccessor(const std::string& element, Scope scope) try {
    scope.readsAccessors = false;
    return compileObject(element, scope).has_value();
} catch (const Unsupported&) {
    return false;
}

std::uint64_t wordOfNumber(const Number& number) {
    return number.type.isReal() ? std::bit_cast<std::uint64_t>(number.real) : std::uint64_t(number.integer);
}

} // namespace

/// Reads the section once. A row whose elements lie equally far apart is read in one piece.
class Section::Reader {
  public:
    Reader(const Section& section, const ThreadView& thread, const Visitor& visitor)
        : m_section(section), m_thread(thread), m_visitor(visitor), m_view{thread}, m_type(section.m_type) {
        m_view.counters.resize(section.m_loops.size());
        m_view.read = [this](std::uint64_t address, std::uint64_t size) { return readCached(address, size); };
    }

    void run() { m_section.m_loops.empty() ? readSingly(0, 1, 1) : readLoop(0); }

  private:
    static constexpr std::uint64_t kAtOnce = 1 << 14; ///< elements

    std::string readCached(std::uint64_t address, std::uint64_t size) {
        m_readHash = m_readHash * 0x1'0000'01b3 + address;
        return m_pages.read(address, size);
    }

    [[nodiscard]] std::int64_t bound(const Term& term) const {
        constexpr std::int64_t kLargest = std::int64_t{1} << 40;
        const Number number = term(m_view);
        if (number.type.isReal()) {
            throw NoValue("a bound is no integer");
        }
        if (number.integer > kLargest || number.integer < -kLargest) {
            throw NoValue("a bound is far too large");
        }
        return number.integer;
    }

    void readLoop(std::size_t depth) {
        const Loop& loop = m_section.m_loops[depth];
        const std::int64_t first = bound(loop.first);
        const std::int64_t end = bound(loop.end) + (m_section.m_fortran ? 1 : 0);
        const std::int64_t step = bound(loop.step);
        if (step < 1) {
            throw NoValue("a step is not positive");
        }
        if (depth + 1 < m_section.m_loops.size()) {
            for (m_view.counters[depth] = first; m_view.counters[depth] < end;
                 m_view.counters[depth] += step) {
                readLoop(depth + 1);
            }
        } else if (const auto count = std::uint64_t((end - first + step - 1) / step);
                   first < end && !readRegular(first, step, count)) {
            readSingly(first, step, count);
        }
    }

    void setInner(std::int64_t first, std::int64_t step, std::uint64_t index) {
        if (!m_view.counters.empty()) {
            m_view.counters.back() = first + step * std::int64_t(index);
        }
    }

    /// False if the row is not regular.
    bool readRegular(std::int64_t first, std::int64_t step, std::uint64_t count) {
        constexpr std::uint64_t kWidestStride = 1024;
        if (!m_section.m_mayBeRegular || count < 4) {
            return false;
        }
        const auto locate = [&](std::uint64_t index) {
            setInner(first, step, index);
            m_readHash = 0;
            const std::uint64_t address = m_section.m_address(m_view).bits();
            return std::pair(address, m_readHash);
        };
        const auto [start, reads] = locate(0);
        const auto [last, lastReads] = locate(count - 1); // this also checks the bounds
        const std::uint64_t stride = (last - start) / (count - 1);
        if (start == 0 || reads != lastReads || stride > kWidestStride) {
            return false;
        }
        for (std::uint64_t done = 0; done < count; done += kAtOnce) {
            const std::uint64_t elements = std::min(kAtOnce, count - done);
            const std::uint64_t address = start + done * stride;
            const std::uint64_t size =
                (elements - 1) * stride + std::uint64_t{m_section.m_parts} * m_type.bytes;
            const std::string bytes = m_thread.read(address, size);
            if (bytes.size() != size) {
                throw NoValue("unreadable memory");
            }
            decode(bytes, elements, stride);
            setInner(first, step, done);
            m_visitor({m_view.counters,
                       step,
                       done == 0,
                       m_type,
                       m_words,
                       {&address, 1},
                       true,
                       std::int64_t(stride)});
        }
        return true;
    }

    void decode(std::string_view bytes, std::uint64_t elements, std::uint64_t stride) {
        const unsigned parts = m_section.m_parts;
        m_words.resize(elements * parts);
        for (std::uint64_t i = 0; i < elements; ++i) {
            for (std::uint64_t part = 0; part < parts; ++part) {
                const char* value = bytes.data() + i * stride + part * m_type.bytes;
                if (m_type.bytes == sizeof(std::uint64_t)) {
                    std::memcpy(&m_words[i * parts + part], value, sizeof(std::uint64_t));
                } else {
                    m_words[i * parts + part] = wordOfNumber(Number::decode({value, m_type.bytes}, m_type));
                }
            }
        }
    }

    void readSingly(std::int64_t first, std::int64_t step, std::uint64_t count) {
        for (std::uint64_t done = 0; done < count; done += kAtOnce) {
            std::vector<std::uint64_t> addresses;
            m_words.clear();
            for (std::uint64_t i = done; i < std::min(count, done + kAtOnce); ++i) {
                setInner(first, step, i);
                addresses.push_back(readElement());
            }
            setInner(first, step, done);
            m_visitor({m_view.counters, step, done == 0, m_type, m_words, addresses});
        }
    }

    /// Returns its address, or 0.
    std::uint64_t readElement() {
        for (const Term& part : m_section.m_values) {
            m_words.push_back(wordOfNumber(part(m_view)));
        }
        return m_section.m_address(m_view).bits();
    }

    const Section& m_section;
    const ThreadView& m_thread;
    const Visitor& m_visitor;
    ThreadView m_view; ///< reads through the cache
    NumberType m_type;
    PageCache m_pages{m_thread};
    std::uint64_t m_readHash = 0; ///< of the addresses that were read
    std::vector<std::uint64_t> m_words;
};

Section::Section(const std::string& text, const Scope& scope)
    : m_syntax(parseSection(text, scope.fortran)), m_fortran(scope.fortran) {
    Scope inner = scope;
    std::optional<Object> object;
    do {
        if (object) {
            addWholeRanges(m_syntax, m_fortran ? object->dimensions() : 1, m_fortran);
        }
        for (std::size_t i = m_loops.size(); i < m_syntax.loops.size(); ++i) {
            const SectionLoop& loop = m_syntax.loops[i];
            m_loops.push_back(
                {compile(loop.first, inner), compile(loop.end, inner), compile(loop.step, inner)});
            inner.given[loop.counter] = {Term::leaf(Term::Kind::Counter, i)};
        }
        object = compileObject(m_syntax.element, inner);
    } while (object && object->dimensions() > 0);
    if (!object) {
        m_values = {compile(m_syntax.element, inner)};
        m_type = m_values[0]->type;
        return;
    }
    if (object->isPointer()) {
        throw Unsupported("the elements are pointers; give a range, as in p[0:n]");
    }
    if (const int tag = tagOf(object->type); tag == DW_TAG_structure_type || tag == DW_TAG_class_type) {
        throw Unsupported("the elements are structures; name a member, as in p[0:n].x or p(:)%x");
    }
    const auto bytes = static_cast<unsigned>(constantOf(object->type, DW_AT_byte_size).value_or(0));
    const bool complex =
        constantOf(object->type, DW_AT_encoding) == DW_ATE_complex_float && bytes <= 2 * sizeof(double);
    m_parts = complex ? 2 : 1;
    m_type = complex ? NumberType{NumberType::Kind::Real, bytes / 2} : numberTypeOf(object->type);
    for (std::int64_t part = 0; part < m_parts; ++part) {
        m_values.push_back(object->storage.plus(Term::word(part * m_type.bytes)).load(m_type));
    }
    m_address = object->storage.pieces.empty() ? object->storage.address : m_address;
    m_mayBeRegular = !m_loops.empty() && needsNoAccessor(m_syntax.element, inner) &&
                     isLinearIn(parse(m_syntax.element, m_fortran), m_syntax.loops.back().counter, true);
}

void Section::read(const ThreadView& thread, const Visitor& visitor) const {
    Reader(*this, thread, visitor).run();
}

} // namespace stopline::expression
