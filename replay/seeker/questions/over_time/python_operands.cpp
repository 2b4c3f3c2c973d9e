#include "replay/seeker/questions/over_time/python_operands.h"

#include "replay/seeker/mechanisms/expression/reductions.h"

#include <algorithm>
#include <cstring>

namespace stopline::states {

using expression::NoValue;
using expression::Syntax;
using expression::Term;
using expression::Unsupported;

namespace {

constexpr seek::Address kListedNumbers = seek::Address{1} << 62U;

Syntax nameSyntax(std::string name) {
    return {.kind = Syntax::Kind::Name, .text = std::move(name)};
}

/// These functions of `numpy` and `math` mean the same as ours.
bool isElementalFunction(const std::string& name) {
    static const std::set<std::string> names{"abs", "fabs", "sqrt", "isnan", "isinf", "isfinite"};
    return names.contains(name);
}

} // namespace

std::optional<trace::PythonLayout> pythonLayoutIn(verify::ReadableMemory& memory) {
    using trace::PythonControl;
    if (memory.word(trace::kPythonControlAddress + offsetof(PythonControl, magic)) !=
        trace::kPythonControlMagic) {
        return std::nullopt;
    }
    trace::PythonLayout layout{};
    const std::string bytes =
        memory.read(trace::kPythonControlAddress + offsetof(PythonControl, layout), sizeof layout);
    std::memcpy(&layout, bytes.data(), bytes.size());
    return layout;
}

std::vector<PythonFrameAt> pythonFramesIn(verify::ReadableMemory& memory, const trace::PythonLayout& layout) {
    constexpr std::size_t kMostFrames = 10'000;
    verify::PythonReader reader(memory, layout);
    const auto readNumber = [&memory](seek::Address address, std::uint64_t size) {
        std::uint64_t number = 0;
        memory.read(address, size).copy(reinterpret_cast<char*>(&number), sizeof number);
        return number;
    };
    std::vector<PythonFrameAt> frames;
    std::size_t seen = 0;
    layout.forEachFrame(
        memory.word(trace::kPythonControlAddress + offsetof(trace::PythonControl, mainThreadState)),
        readNumber, [&](seek::Address frame, seek::Address /*code*/) {
            if (!reader.isFrozen(frame)) {
                frames.push_back({.address = frame, .function = reader.functionOf(frame)});
            }
            return ++seen < kMostFrames;
        });
    std::ranges::reverse(frames);
    return frames;
}

PythonOperands::PythonOperands(verify::ReadableMemory& memory, const trace::PythonLayout& layout,
                               seek::Address frame)
    : m_memory(memory), m_reader(memory, layout), m_variables(m_reader.localsOf(frame)) {
    std::ranges::move(m_reader.variablesIn(m_reader.globalsOf(frame)), std::back_inserter(m_variables));
    m_scope.python = true;
}

std::optional<seek::Address> PythonOperands::variable(const std::string& name) {
    const auto found = std::ranges::find(m_variables, name, &verify::PythonObject::Part::name);
    if (found == m_variables.end()) {
        return std::nullopt;
    }
    const bool isCell = found->object != 0 && m_reader.typeOf(found->object) == "cell";
    return isCell ? m_reader.read(found->object).parts.at(0).object : found->object;
}

/// `from math import isnan` gives no other meaning.
bool PythonOperands::hides(const std::string& name) {
    const seek::Address object = variable(name).value_or(0);
    if (object == 0) {
        return false;
    }
    const std::string type = m_reader.typeOf(object);
    return !isElementalFunction(name) || (type != "builtin_function_or_method" && type != "numpy.ufunc");
}

expression::ThreadView PythonOperands::view() {
    return {.registers = {}, .vectorRegister = {}, .read = [this](seek::Address address, std::uint64_t size) {
                return address >= kListedNumbers
                           ? m_listed.substr(std::min(address - kListedNumbers, m_listed.size()), size)
                           : m_memory.read(address, size);
            }};
}

Term PythonOperands::compile(const Syntax& syntax) {
    return expression::compile(rewritten(syntax), m_scope);
}

expression::Elements PythonOperands::compileElements(const Syntax& syntax) {
    return expression::compileElements(rewritten(syntax), m_scope);
}

std::int64_t PythonOperands::integer(const Syntax& syntax) {
    const expression::Number number = compile(syntax)(view());
    return number.type.isReal() ? throw NoValue("a subscript is no integer") : number.integer;
}

PythonOperands::Value PythonOperands::partOf(const Value& whole, const std::string& name) {
    const std::string type = whole.object != 0 ? m_reader.typeOf(whole.object) : "slice";
    std::vector<verify::PythonObject::Part> parts;
    if (type == "module") {
        parts = m_reader.variablesOfModule(whole.object);
    } else if (whole.object != 0) {
        parts = m_reader.read(whole.object).parts;
    }
    const auto found =
        std::ranges::find(parts, type == "module" ? name.substr(1) : name, &verify::PythonObject::Part::name);
    if (found == parts.end()) {
        throw NoValue("a " + type + " stores no " + name);
    }
    return {.object = found->object};
}

PythonOperands::Value PythonOperands::asNumbers(Value value) {
    if (value.object == 0) {
        return value;
    }
    std::optional<verify::StridedArray> array = m_reader.arrayAt(value.object);
    if (!array) {
        const verify::PythonObject list = m_reader.read(value.object);
        if (list.type != "list" && list.type != "tuple") {
            throw NoValue("a " + list.type + " is neither a number nor an array of plain numbers");
        }
        std::vector<expression::Number> numbers;
        expression::NumberType type;
        for (const verify::PythonObject::Part& part : list.parts) {
            const std::optional<expression::Number> number = m_reader.numberAt(part.object);
            if (!number) {
                throw NoValue("a list holds other things than numbers");
            }
            type.kind = number->type.isReal() ? number->type.kind : type.kind;
            numbers.push_back(*number);
        }
        array = {.data = kListedNumbers + m_listed.size(),
                 .element = type,
                 .dimensions = {{.length = std::ssize(numbers), .stride = type.bytes}}};
        for (const expression::Number& number : numbers) {
            m_listed += number.convertedTo(type).encode();
        }
    }
    return {.numbers = *array, .origins = std::vector<SliceOrigin>(array->dimensions.size())};
}

void PythonOperands::slice(Value& array, std::size_t dimension, const Syntax& range) {
    verify::StridedArray::Dimension& own = array.numbers.dimensions[dimension];
    const auto isGiven = [&range](std::size_t part) {
        return range.operands[part].kind != Syntax::Kind::Omitted;
    };
    const auto bound = [&](std::size_t part) {
        const std::int64_t given = integer(range.operands[part]);
        return std::clamp<std::int64_t>(given < 0 ? given + own.length : given, 0, own.length);
    };
    const std::int64_t step = isGiven(2) ? integer(range.operands[2]) : 1;
    if (step < 1) {
        throw NoValue("a step is not positive");
    }
    const std::int64_t first = isGiven(0) ? bound(0) : 0;
    const std::int64_t end = isGiven(1) ? bound(1) : own.length;
    const std::int64_t length = end > first ? 1 + (end - first - 1) / step : 0;
    const std::int64_t stride = length > 1 ? step : 1;
    SliceOrigin& origin = array.origins[dimension];
    origin = {.first = origin.first + first * origin.step, .step = origin.step * stride};
    array.numbers.data += seek::Address(first * own.stride);
    own = {.length = length, .stride = own.stride * stride};
}

PythonOperands::Value PythonOperands::subscripted(Value whole, std::span<const Syntax> subscripts) {
    const Syntax& first = subscripts.front();
    if (whole.object != 0 && subscripts.size() == 1 && first.kind != Syntax::Kind::Range &&
        !m_reader.arrayAt(whole.object)) {
        if (first.kind == Syntax::Kind::Name && first.text.starts_with('\'')) {
            return partOf(whole, '[' + first.text + ']');
        }
        const std::int64_t index = integer(first);
        const bool isFromEnd = index < 0 && m_reader.typeOf(whole.object) != "dict";
        return partOf(
            whole,
            '[' + std::to_string(isFromEnd ? index + std::ssize(m_reader.read(whole.object).parts) : index) +
                ']');
    }
    Value array = asNumbers(std::move(whole));
    std::vector<verify::StridedArray::Dimension>& dimensions = array.numbers.dimensions;
    if (subscripts.size() > dimensions.size()) {
        throw NoValue("an array has fewer dimensions");
    }
    std::ptrdiff_t dimension = 0;
    for (const Syntax& subscript : subscripts) {
        if (subscript.kind == Syntax::Kind::Range) {
            slice(array, std::size_t(dimension++), subscript);
            continue;
        }
        const auto [length, stride] = dimensions[std::size_t(dimension)];
        const std::int64_t index = integer(subscript);
        if (index < -length || index >= length) {
            throw NoValue("subscript out of bounds");
        }
        array.numbers.data += seek::Address((index < 0 ? index + length : index) * stride);
        dimensions.erase(dimensions.begin() + dimension);
        array.origins.erase(array.origins.begin() + dimension);
    }
    return array;
}

PythonOperands::Value PythonOperands::valueOf(const Syntax& designator) {
    if (designator.kind == Syntax::Kind::Member) {
        return partOf(valueOf(designator.operands[0]), '.' + designator.text);
    }
    if (designator.kind == Syntax::Kind::Index) {
        return subscripted(valueOf(designator.operands[0]), std::span(designator.operands).subspan(1));
    }
    if (designator.kind != Syntax::Kind::Name) {
        throw Unsupported("only a stored value can have a subscript or an attribute here");
    }
    const std::optional<seek::Address> object = variable(designator.text);
    if (!object) {
        throw expression::UnknownName("`" + designator.text + "` is unknown");
    }
    return {.object = *object != 0 ? *object : throw NoValue("`" + designator.text + "` has no value yet")};
}

expression::Elements PythonOperands::elementsOf(const Value& value) {
    if (const auto number = value.object != 0 ? m_reader.numberAt(value.object) : std::nullopt) {
        return {.value = Term::constant(*number)};
    }
    const Value array = asNumbers(value);
    expression::Elements elements;
    Term address = Term::word(std::int64_t(array.numbers.data));
    for (const auto& [length, stride] : array.numbers.dimensions) {
        address = Term::leaf(Term::Kind::Position, elements.extents.size())
                      .apply("*", Term::word(stride))
                      .apply("+", address);
        elements.extents.push_back(Term::word(length));
    }
    elements.value = address.load(array.numbers.element);
    m_origins = array.origins;
    return elements;
}

Syntax PythonOperands::give(expression::Elements elements) {
    const std::string name = '@' + std::to_string(m_scope.given.size());
    m_scope.given[name] = std::move(elements);
    return nameSyntax(name);
}

Syntax PythonOperands::rewrittenCall(Syntax call) {
    const Syntax callee = call.operands[0];
    const std::string rankSum = std::string(expression::kRankPartPrefix) + "sum";
    if (callee.kind == Syntax::Kind::Member && callee.text == "sum" && call.operands.size() == 1) {
        call.operands = {nameSyntax(rankSum), callee.operands[0]};
    } else if (callee.kind == Syntax::Kind::Member) {
        const Syntax& owner = callee.operands[0];
        const bool isLibrary = owner.kind == Syntax::Kind::Name &&
                               (owner.text == "np" || owner.text == "numpy" || owner.text == "math");
        if (!isLibrary || (callee.text != "sum" && !isElementalFunction(callee.text))) {
            throw Unsupported("`" + callee.text +
                              "` would run Python code; use sum(), min(), max() or count()");
        }
        call.operands[0] = nameSyntax(callee.text == "sum" ? rankSum : callee.text);
    } else if (callee.kind != Syntax::Kind::Name || hides(callee.text)) {
        throw Unsupported("`" + callee.text + "` belongs to the program, whose code cannot run here");
    } else if (callee.text == "len" && call.operands.size() == 2) {
        const expression::Elements array = elementsOf(valueOf(call.operands[1]));
        return give({.value = array.extents.empty() ? Term::failure("a number has no length")
                                                    : array.extents.front()});
    }
    for (Syntax& argument : std::span(call.operands).subspan(1)) {
        argument = rewritten(std::move(argument));
    }
    return call;
}

Syntax PythonOperands::rewritten(Syntax syntax) {
    if (syntax.kind == Syntax::Kind::Call) {
        return rewrittenCall(std::move(syntax));
    }
    if (syntax.kind == Syntax::Kind::Name || syntax.kind == Syntax::Kind::Member ||
        syntax.kind == Syntax::Kind::Index) {
        return give(elementsOf(valueOf(syntax)));
    }
    for (Syntax& operand : syntax.operands) {
        operand = rewritten(std::move(operand));
    }
    return syntax;
}

} // namespace stopline::states
