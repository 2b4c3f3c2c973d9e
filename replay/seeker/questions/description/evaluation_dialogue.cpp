#include "replay/seeker/questions/description/evaluation_dialogue.h"

#include "replay/seeker/mechanisms/expression/accessors.h"
#include "replay/seeker/mechanisms/expression/classes.h"
#include "replay/seeker/mechanisms/expression/matrices.h"
#include "replay/seeker/questions/description/json.h"

#include <array>
#include <cstdio>
#include <dwarf.h>
#include <iterator>
#include <poll.h>
#include <set>
#include <sstream>
#include <unistd.h>

namespace stopline::description {

namespace {

using expression::NoValue;
using expression::NumberType;
using expression::Term;
using expression::Unsupported;

void sendLine(const Json& json) {
    std::puts(json.c_str());
    std::fflush(stdout);
}

/// gdb sends one line at a time. Returns nothing at the end of the input, or after the time limit.
std::optional<std::string> receiveLine(int milliseconds) {
    std::string line;
    std::array<char, 4096> buffer{};
    while (!line.ends_with('\n')) {
        pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
        const ssize_t got =
            ::poll(&input, 1, milliseconds) > 0 ? ::read(STDIN_FILENO, buffer.data(), buffer.size()) : 0;
        if (got <= 0) {
            return std::nullopt;
        }
        line.append(buffer.data(), std::size_t(got));
    }
    line.pop_back();
    return line;
}

/// gdb answers with numbers.
std::vector<std::int64_t> askGdb(const Json& question) {
    sendLine(question);
    std::istringstream reply(receiveLine(-1).value_or(""));
    std::vector<std::int64_t> numbers;
    for (std::int64_t number = 0; reply >> number;) {
        numbers.push_back(number);
    }
    return numbers;
}

/// The name by which gdb finds a type. A structure may have only that of a typedef.
std::string nameForGdb(Dwarf_Die type) {
    if (debuginfo::tagOf(type) == DW_TAG_base_type) {
        return std::string(debuginfo::nameOf(type));
    }
    const auto named =
        !debuginfo::nameOf(type).empty() ? type : expression::findInProgram(type, [type](Dwarf_Die one) {
            return debuginfo::tagOf(one) == DW_TAG_typedef &&
                   debuginfo::plainTypeOf(one).value_or(one).addr == type.addr;
        });
    return named ? names::qualifiedNameOf(*named) : throw Unsupported("the type of the value has no name");
}

Json describeType(std::string_view name, unsigned pointers, std::uint64_t bytes) {
    return jsonObject(
        {{"name", jsonText(name)}, {"pointers", jsonNumber(pointers)}, {"bytes", jsonNumber(bytes)}});
}

Json describeType(const expression::Object& object, unsigned pointers) {
    constexpr unsigned kMostPointers = 8;
    std::optional<Dwarf_Die> type = object.type;
    for (; type && debuginfo::tagOf(*type) == DW_TAG_pointer_type && pointers < kMostPointers; ++pointers) {
        type = debuginfo::plainTypeOf(*type);
    }
    if (type && debuginfo::tagOf(*type) == DW_TAG_array_type) {
        throw Unsupported("the value is an array");
    }
    return describeType(type ? nameForGdb(*type) : "void", pointers,
                        type ? debuginfo::sizeOf(*type).value_or(0) : 0);
}

Json describeType(NumberType type) {
    if (type.isReal()) {
        return describeType(type.bytes == sizeof(float) ? "float" : "double", 0, type.bytes);
    }
    static const std::map<unsigned, std::string> kNames{{1, "char"}, {2, "short"}, {4, "int"}, {8, "long"}};
    return describeType((type.kind == NumberType::Kind::Unsigned ? "unsigned " : "") + kNames.at(type.bytes),
                        0, type.bytes);
}

/// Only gdb's variables and memory are at hand.
void requireSupplied(const Term& term) {
    using enum Term::Kind;
    const Term::Kind kind = term->kind;
    if (kind == Missing || kind == Input || kind == Register || kind == UpperHalf || kind == AtEntry) {
        throw Unsupported(kind == Missing ? term->text : "it needs the registers of a frame");
    }
    std::ranges::for_each(term->operands, requireSupplied);
}

/// gdb and the compiler order the words of a type differently, as in `unsigned long` and `long unsigned int`.
/// So the words between two punctuation marks are sorted, and those that no layout depends on are dropped.
std::string comparableTypeName(std::string_view name) {
    std::string result;
    while (!name.empty()) {
        const std::size_t end = std::min(name.find_first_of("<>,*&[]()"), name.size());
        std::istringstream piece{std::string(name.substr(0, end))};
        std::multiset<std::string> words{std::istream_iterator<std::string>(piece), {}};
        words.erase("const");
        if (words.size() > 1) {
            words.erase("int");
        }
        for (const std::string& word : words) {
            result += word + ' ';
        }
        result += name.substr(end, 1);
        name.remove_prefix(std::min(end + 1, name.size()));
    }
    return result;
}

/// Finds the instance of a class template that gdb calls `name`.
Dwarf_Die classCalledByGdb(const std::string& name, const expression::Scope& scope) {
    const std::string wanted = comparableTypeName(name);
    const std::string_view stem = std::string_view(name).substr(0, name.find('<'));
    const auto found = expression::findInProgram(scope.unit, [&](Dwarf_Die one) {
        return names::isClass(one) && !debuginfo::attributeOf(one, DW_AT_declaration) &&
               expression::isClassNamed(one, stem) &&
               comparableTypeName(names::qualifiedNameOf(one)) == wanted;
    });
    return found ? *found : throw Unsupported("no class has that name");
}

/// A compiled request. Its result is a list of numbers, whose meaning `form` tells.
struct SuppliedExpression {
    std::vector<std::string> variables = {}; ///< The arguments come first.
    std::string form = {};
    Json type = {};
    std::vector<Term> results = {};

    void takeValue(const expression::Operand& operand) {
        if (!operand.object) {
            form = "bits";
            type = describeType(operand.number->type);
            results = {operand.number};
            return;
        }
        const bool isPlace = !operand.isAddress && operand.object->storage.pieces.empty();
        form = isPlace ? "address" : "bits";
        type = describeType(*operand.object, operand.isAddress ? 1 : 0);
        results = {isPlace ? operand.object->storage.address : expression::operandValue(operand, true)};
    }

    /// The last number of each dimension tells whether its upper bound is known.
    void takeMatrix(const std::optional<expression::Matrix>& matrix) {
        if (!matrix || matrix->dimensions.empty() || !matrix->first.storage.pieces.empty()) {
            throw Unsupported("it is no matrix");
        }
        form = "matrix";
        type = describeType(matrix->first, 0);
        results = {matrix->first.storage.address};
        for (const expression::Dimension& one : matrix->dimensions) {
            results.insert(results.end(), {one.lower, one.upper.orElse(Term::word(0)), one.stride,
                                           one.upper.apply("==", one.upper).orElse(Term::word(0)),
                                           one.isUnpadded.orElse(Term::word(0))});
        }
    }
};

class Dialogue {
  public:
    explicit Dialogue(const expression::Scope& scope) : m_scope(scope) {}

    /// The request is QUESTION, ARGUMENT-TYPES and TEXT, separated by tabs.
    Json answer(const std::string& request) try {
        std::istringstream parts(request);
        std::string question;
        std::string types;
        std::string text;
        std::getline(std::getline(std::getline(parts, question, '\t'), types, '\t'), text);
        auto known = m_compiled.find(request);
        if (known == m_compiled.end()) {
            known = m_compiled.emplace(request, compile(question, types, text)).first;
        }
        const SuppliedExpression& compiled = known->second;
        const Json numbers = question == "check" ? jsonList({}) : evaluate(compiled);
        return jsonObject({{"form", jsonText(compiled.form)}, {"type", compiled.type}, {"numbers", numbers}});
    } catch (const expression::UnreadableFunction& refusal) {
        return jsonObject({{"unsupported", jsonText(refusal.reason.what())}});
    } catch (const Unsupported&) {
        return jsonObject({{"unsupported", jsonText("")}});
    } catch (const NoValue& failure) {
        return jsonObject({{"error", jsonText(failure.what())}});
    }

  private:
    /// An argument has a type such as s4, u8 or r8, and is named _stopline_0, _stopline_1 and so on.
    [[nodiscard]] SuppliedExpression compile(const std::string& question, const std::string& types,
                                             const std::string& text) const {
        SuppliedExpression compiled;
        expression::Scope scope = m_scope;
        scope.readsAccessors = true;
        scope.supplied = &compiled.variables;
        if (question == "class") {
            compiled.variables = {"the object"};
            const expression::Object object{classCalledByGdb(text, scope),
                                            {Term::leaf(Term::Kind::Counter, 0)}};
            compiled.takeMatrix(expression::libraryMatrixOf(object, scope, false));
            std::ranges::for_each(compiled.results, requireSupplied);
            return compiled;
        }
        std::istringstream list(types);
        char kind = 0;
        for (unsigned bytes = 0; list >> kind >> bytes;) {
            const auto integer = kind == 'u' ? NumberType::Kind::Unsigned : NumberType::Kind::Signed;
            const std::size_t number = compiled.variables.size();
            const NumberType type{.kind = kind == 'r' ? NumberType::Kind::Real : integer,
                                  .bytes = std::min(bytes, 8U)};
            compiled.variables.push_back("_stopline_" + std::to_string(number));
            scope.given[compiled.variables.back()] = {Term::leaf(Term::Kind::Counter, number).bitsAs(type)};
        }
        const expression::Operand value = expression::compileOperand(expression::parse(text, false), scope);
        if (question == "matrix" || question == "brackets") {
            compiled.takeMatrix(
                expression::matrixOf(expression::operandObject(value), scope, question == "brackets"));
        } else {
            compiled.takeValue(value);
        }
        std::ranges::for_each(compiled.results, requireSupplied);
        return compiled;
    }

    [[nodiscard]] static Json evaluate(const SuppliedExpression& compiled) {
        std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> memory;
        expression::ThreadView thread;
        thread.counters = askGdb(jsonObject({{"variables", jsonTexts(compiled.variables)}}));
        if (thread.counters.size() != compiled.variables.size()) {
            throw NoValue("gdb has not found the variables");
        }
        thread.read = [&memory](std::uint64_t address, std::uint64_t size) {
            const auto [known, isNew] = memory.try_emplace({address, size});
            if (isNew) {
                const auto bytes =
                    askGdb(jsonObject({{"read", jsonList({jsonNumber(address), jsonNumber(size)})}}));
                std::ranges::transform(bytes, std::back_inserter(known->second),
                                       [](std::int64_t one) { return char(one); });
            }
            return known->second;
        };
        std::vector<Json> numbers;
        numbers.reserve(compiled.results.size());
        for (const Term& result : compiled.results) {
            numbers.push_back(jsonNumber(result(thread).bits()));
        }
        return jsonList(numbers);
    }

    const expression::Scope& m_scope;
    std::map<std::string, SuppliedExpression> m_compiled;
};

} // namespace

void holdDialogue(const expression::Scope& scope) {
    // A condition asks again at each hit. Otherwise no process should stay beside each rank.
    constexpr int kIdleMilliseconds = 3000;
    constexpr int kFirstMilliseconds = 60'000;
    Dialogue dialogue(scope);
    for (auto request = receiveLine(kFirstMilliseconds); request; request = receiveLine(kIdleMilliseconds)) {
        sendLine(dialogue.answer(*request));
    }
}

} // namespace stopline::description
