#include "replay/seeker/mechanisms/expression/accessors.h"

#include "gdbmi/debuginfo/passed_lines.h"
#include "gdbmi/source/kept_sources.h"
#include "replay/seeker/mechanisms/expression/classes.h"
#include "replay/seeker/mechanisms/expression/function_body.h"
#include "replay/seeker/mechanisms/expression/matrices.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>
#include <tuple>

namespace stopline::expression {

namespace {

constexpr int kDeepestAccessor = 8;

/// An instance of a function template has the arguments in its name.
bool hasPlainName(Dwarf_Die entry, std::string_view name) {
    const std::string_view own = nameOf(entry);
    return own.starts_with(name) && (own.size() == name.size() || own[name.size()] == '<');
}

/// Adds what a class, namespace or function declares under a name, which may have scopes.
void addDeclared(Dwarf_Die scope, std::string_view name, names::Entries& found, int depth = 0) {
    constexpr int kDeepestScope = 32;
    const std::size_t end = name.find("::");
    for (Dwarf_Die child : depth < kDeepestScope ? names::contentsOf(scope) : names::Entries()) {
        const int tag = tagOf(child);
        if (tag == DW_TAG_namespace && (nameOf(child).empty() || attributeOf(child, DW_AT_export_symbols))) {
            addDeclared(child, name, found, depth + 1);
        } else if (end != std::string_view::npos) {
            if ((tag == DW_TAG_namespace || names::isClass(child)) && nameOf(child) == name.substr(0, end)) {
                addDeclared(child, name.substr(end + 2), found, depth + 1);
            }
        } else if (tag == DW_TAG_imported_declaration) {
            if (hasPlainName(referenceOf(child, DW_AT_import).value_or(child), name)) {
                found.push_back(child);
            }
        } else if (hasPlainName(child, name) && names::declarationOf(child).addr == child.addr) {
            found.push_back(child);
        }
    }
}

names::Entries declaredIn(Dwarf_Die scope, std::string_view name) {
    names::Entries found;
    addDeclared(scope, name, found);
    return found;
}

/// The declarations of a function's or type's name in the innermost scope that has any.
names::Entries visibleDeclarations(std::string_view name, const Scope& scope) {
    names::Entries scopes;
    if (name.starts_with("::")) {
        name.remove_prefix(2);
    } else {
        scopes = scope.blocks;
        scopes.insert(scopes.end(), scope.outer.begin(), scope.outer.end());
    }
    scopes.push_back(scope.unit);
    names::Entries found;
    for (std::size_t i = 0; i < scopes.size() && found.empty() && scopes[i].addr != nullptr; ++i) {
        const auto declares = [&](const Object& part) {
            addDeclared(part.type, name, found);
            return !found.empty();
        };
        if (names::isClass(scopes[i])) {
            findInLineage({scopes[i], {}}, declares);
        } else if (!names::isFunction(scopes[i]) && tagOf(scopes[i]) != DW_TAG_lexical_block) {
            addDeclared(scopes[i], name, found);
        } else { // a function also contains the calls that are inlined into it
            std::ranges::copy_if(declaredIn(scopes[i], name), std::back_inserter(found), [](Dwarf_Die one) {
                return tagOf(one) == DW_TAG_typedef || tagOf(one) == DW_TAG_template_type_parameter;
            });
        }
    }
    return found;
}

std::optional<CastType> builtinTypeNamed(std::string_view name) {
    using enum NumberType::Kind;
    static const std::map<std::string_view, NumberType> kTypes{{"int", {Signed, 4}},
                                                               {"long", {Signed, 8}},
                                                               {"long int", {Signed, 8}},
                                                               {"long long", {Signed, 8}},
                                                               {"short", {Signed, 2}},
                                                               {"unsigned", {Unsigned, 4}},
                                                               {"unsigned int", {Unsigned, 4}},
                                                               {"unsigned long", {Unsigned, 8}},
                                                               {"unsigned long int", {Unsigned, 8}},
                                                               {"unsigned long long", {Unsigned, 8}},
                                                               {"unsigned short", {Unsigned, 2}},
                                                               {"unsigned char", {Unsigned, 1}},
                                                               {"float", {Real, 4}},
                                                               {"double", {Real, 8}},
                                                               {"bool", {Unsigned, 1}},
                                                               {"size_t", {Unsigned, 8}},
                                                               {"ptrdiff_t", {Signed, 8}},
                                                               {"int32_t", {Signed, 4}},
                                                               {"int64_t", {Signed, 8}},
                                                               {"uint32_t", {Unsigned, 4}},
                                                               {"uint64_t", {Unsigned, 8}}};
    const auto found = kTypes.find(name.substr(name.starts_with("std::") ? 5 : 0));
    return found != kTypes.end() ? std::optional(CastType{.number = found->second, .isBool = name == "bool"})
                                 : std::nullopt;
}

/// The text of a function counts only if the program was built from it.
void requireUnchanged(const std::string& file, const Scope& scope) {
    if (source::keptPathOf(file) != file) {
        return;
    }
    const char* opened = nullptr;
    const char* name =
        dwfl_module_info(scope.point.module, nullptr, nullptr, nullptr, nullptr, nullptr, &opened, nullptr);
    const char* loaded = opened != nullptr ? opened : name;
    std::error_code error;
    const auto written = std::filesystem::last_write_time(file, error);
    if (error) {
        throw Unsupported(file + " is missing");
    }
    const auto built = std::filesystem::last_write_time(loaded != nullptr ? loaded : scope.program, error);
    if (error || written > built) {
        throw Unsupported(file + " is newer than the program");
    }
}

debuginfo::FunctionSources& functionSources() {
    thread_local debuginfo::FunctionSources sources;
    return sources;
}

/// One of the functions that a call may mean.
class Overload {
  public:
    explicit Overload(Dwarf_Die declaration) : m_entry(declaration) {
        for (const Dwarf_Die child : childrenOf(declaration)) {
            const int tag = tagOf(child);
            if (tag == DW_TAG_formal_parameter && !attributeOf(child, DW_AT_artificial)) {
                m_parameters.push_back(typeOf(child));
            } else if (tag == DW_TAG_template_value_parameter) {
                m_constants.push_back(constantOf(child, DW_AT_const_value).value_or(0));
            }
            m_isVariadic = m_isVariadic || tag == DW_TAG_unspecified_parameters ||
                           tag == DW_TAG_GNU_formal_parameter_pack;
        }
    }

    enum class Fit : std::uint8_t { None, Converted, ExactTemplate, Exact };

    [[nodiscard]] Fit fit(std::span<const Operand> arguments, const Scope& scope) const {
        if (m_isVariadic) {
            throw Unsupported("it takes a variable number of arguments");
        }
        Fit worst = isTemplate() ? Fit::ExactTemplate : Fit::Exact;
        for (std::size_t i = 0; i < std::min(arguments.size(), m_parameters.size()); ++i) {
            worst = std::min(worst, fitOf(m_parameters[i], arguments[i], scope));
        }
        const bool lacksSome = arguments.size() < m_parameters.size();
        const std::size_t most = arguments.size() + (lacksSome ? defaults().size() : 0);
        return arguments.size() <= m_parameters.size() && most >= m_parameters.size() ? worst : Fit::None;
    }

    /// They are instances of one template that differ only in types.
    [[nodiscard]] bool hasSameText(const Overload& other) const {
        const auto place = [](Dwarf_Die entry) {
            return std::tuple(names::lineOf(entry), constantOf(entry, DW_AT_decl_column),
                              debuginfo::declaredFileOf(entry));
        };
        return isTemplate() && place(m_entry) == place(other.m_entry) && m_constants == other.m_constants;
    }

    [[nodiscard]] bool hasSameParameters(const Overload& other) const {
        return std::ranges::equal(m_parameters, other.m_parameters, isSameType);
    }

    [[nodiscard]] Operand call(const std::optional<Object>& self, std::span<const Operand> arguments,
                               const Scope& caller) const {
        if (constantOf(m_entry, DW_AT_virtuality).value_or(0) != 0) {
            throw Unsupported("it is virtual");
        }
        const auto [function, text] = definition(caller);
        AccessorCall call{.self = self, .depth = caller.call != nullptr ? caller.call->depth + 1 : 1};
        if (call.depth > kDeepestAccessor || text.parameters.size() != m_parameters.size()) {
            throw Unsupported(call.depth > kDeepestAccessor ? "it is recursive"
                                                            : "its parameters are unclear");
        }
        for (std::size_t i = 0; i < arguments.size(); ++i) {
            call.parameters.emplace(text.parameters[i], argument(i, arguments[i], caller));
        }
        Scope body = caller;
        body.unit = names::unitOf(function);
        body.blocks = {function};
        body.outer = names::scopesAround(function);
        body.line = 0;
        body.given.clear();
        body.callers.clear();
        body.point.asGdb = false;
        body.call = &call;
        for (std::size_t i = arguments.size(); i < m_parameters.size(); ++i) {
            call.parameters.emplace(text.parameters[i], argument(i, defaultArgument(i, body), body));
        }
        const Operand result = compileOperand(returnedExpression(text.body), body);
        return {.object = initialised(typeOf(function), result, body)};
    }

  private:
    [[nodiscard]] bool isTemplate() const { return nameOf(m_entry).ends_with('>'); }

    [[nodiscard]] std::string declaringFile() const {
        Dwarf_Die unit = names::unitOf(m_entry);
        return debuginfo::definingFile(m_entry, &unit);
    }

    /// The debug information lacks the default arguments, so they come from the declaration's text.
    [[nodiscard]] std::vector<debuginfo::FunctionText::Tokens> defaults() const {
        const auto column = static_cast<int>(constantOf(m_entry, DW_AT_decl_column).value_or(0));
        return functionSources()
            .of(declaringFile())
            .defaultsAt(names::lineOf(m_entry), column, nameOf(m_entry));
    }

    [[nodiscard]] Operand defaultArgument(std::size_t index, const Scope& body) const {
        requireUnchanged(declaringFile(), body);
        const auto texts = defaults();
        debuginfo::FunctionText::Tokens statement{"return"};
        statement.append_range(texts.at(index + texts.size() - m_parameters.size()));
        statement.emplace_back(";");
        return compileOperand(returnedExpression(statement), body);
    }

    [[nodiscard]] Fit fitOf(Dwarf_Die parameter, const Operand& argument, const Scope& scope) const {
        const Dwarf_Die type = isReference(parameter) ? typeOf(parameter) : parameter;
        if (!isNumberType(type)) {
            try {
                const Object converted = initialised(type, argument, scope);
                return isSameType(converted.type, argument.object.value().type) ? Fit::Exact : Fit::Converted;
            } catch (const Unsupported&) {
                return Fit::None;
            }
        }
        if (argument.object && (argument.isAddress || !isNumberType(argument.object->type))) {
            return Fit::None;
        }
        const NumberType wanted = CastType::of(type).number;
        const NumberType given = operandValue(argument)->type;
        if (wanted.kind == given.kind && wanted.bytes == given.bytes) {
            return Fit::Exact;
        }
        // Another type would make another instance. One for integers serves all integers that it can hold.
        return isTemplate() && (wanted.isReal() || given.isReal()) ? Fit::None : Fit::Converted;
    }

    [[nodiscard]] Object argument(std::size_t index, const Operand& value, const Scope& scope) const {
        Object converted = initialised(m_parameters[index], value, scope);
        if (!isTemplate() || !isNumberType(converted.type) || converted.value()->type.isReal()) {
            return converted;
        }
        const Term isKept =
            converted.value().convertedTo({}).apply("==", operandValue(value).convertedTo({}));
        return operandObject(
            providedThat({.object = converted}, isKept, "an argument is too large for the accessor"));
    }

    /// The declaration of a template's method has the place of the general text. Only the definition tells
    /// that one instance has a text of its own.
    [[nodiscard]] std::optional<Dwarf_Die> specialisation() const {
        const auto isInstance = [](Dwarf_Die scope) { return nameOf(scope).ends_with('>'); };
        if (std::ranges::none_of(names::scopesAround(m_entry), isInstance)) {
            return std::nullopt;
        }
        for (Dwarf_Die other : childrenOf(names::unitOf(m_entry))) {
            if (tagOf(other) == DW_TAG_subprogram && dwarf_hasattr(&other, DW_AT_decl_line) != 0 &&
                names::declarationOf(other).addr == m_entry.addr &&
                names::lineOf(other) != names::lineOf(m_entry)) {
                return other;
            }
        }
        return std::nullopt;
    }

    /// The definition can follow its declaration, or lie in another file. It also tells the type of `auto`.
    [[nodiscard]] std::pair<Dwarf_Die, debuginfo::FunctionText> definition(const Scope& scope) const {
        const auto textAt = [&scope](Dwarf_Die function) {
            Dwarf_Die unit = names::unitOf(function);
            requireUnchanged(debuginfo::definingFile(function, &unit), scope);
            return debuginfo::textOf(function, unit, functionSources());
        };
        if (const std::optional<Dwarf_Die> special = specialisation()) {
            auto text = textAt(*special);
            return {*special,
                    text ? *std::move(text) : throw Unsupported("its specialisation cannot be read")};
        }
        Dwarf_Die result = typeOf(m_entry);
        if (isReference(result) || tagOf(result) == DW_TAG_pointer_type) {
            result = debuginfo::plainTypeOf(result).value_or(result);
        }
        if (auto text = tagOf(result) != DW_TAG_unspecified_type ? textAt(m_entry) : std::nullopt) {
            return {m_entry, *std::move(text)};
        }
        const auto found = findInProgram(m_entry, [this](Dwarf_Die other) {
            return tagOf(other) == DW_TAG_subprogram && dwarf_hasattr(&other, DW_AT_declaration) == 0 &&
                   (names::declarationOf(other).addr == m_entry.addr ||
                    (attributeOf(m_entry, DW_AT_external) && attributeOf(other, DW_AT_external) &&
                     names::symbolOf(other) == names::symbolOf(m_entry)));
        });
        auto text = found ? textAt(*found) : std::nullopt;
        if (!text) {
            throw Unsupported("its definition is missing, long, or depends on the preprocessor");
        }
        return {*found, *std::move(text)};
    }

    Dwarf_Die m_entry;
    names::Entries m_parameters;
    std::vector<std::uint64_t> m_constants; ///< These are the values among the template arguments.
    bool m_isVariadic = false;
};

std::vector<Overload> bestOverloads(const names::Entries& functions, std::span<const Operand> arguments,
                                    const Scope& scope) {
    std::vector<Overload> best;
    Overload::Fit bestFit = Overload::Fit::Converted;
    for (const Dwarf_Die function : functions) {
        if (tagOf(function) != DW_TAG_subprogram) {
            throw Unsupported("its name is imported from another scope");
        }
        const Overload overload(function);
        const Overload::Fit fit = overload.fit(arguments, scope);
        if (fit > bestFit) {
            best.clear();
            bestFit = fit;
        }
        if (fit == bestFit &&
            std::ranges::none_of(best, std::bind_front(&Overload::hasSameText, &overload))) {
            best.push_back(overload);
        }
    }
    return best;
}

/// It is unknown which of two overloads the compiler would take, such as the const one. So they must agree.
Operand agreedResult(const Operand& one, const Operand& other) {
    const Object first = operandObject(one);
    const Object second = operandObject(other);
    if (!isSameType(first.type, second.type)) {
        throw Unsupported("several overloads fit");
    }
    const auto bitsOf = [](const Object& object) {
        const Term value = object.value();
        return value.bitsAs({NumberType::Kind::Unsigned, value->type.bytes});
    };
    const bool areInMemory = first.storage.pieces.empty() && second.storage.pieces.empty();
    const Term agree = areInMemory ? first.storage.address.apply("==", second.storage.address)
                                   : bitsOf(first).apply("==", bitsOf(second));
    return providedThat(first.storage.pieces.empty() ? one : other, agree,
                        "several overloads fit, and differ");
}

Operand callBestOverload(const names::Entries& functions, const std::string& name,
                         const std::optional<Object>& self, std::span<const Operand> arguments,
                         const Scope& scope) try {
    const std::vector<Overload> best = bestOverloads(functions, arguments, scope);
    if (best.empty()) {
        throw Unsupported("no overload takes these arguments");
    }
    const bool differOnlyInConst =
        std::ranges::all_of(best, std::bind_front(&Overload::hasSameParameters, &best.front()));
    std::optional<Operand> result;
    for (const Overload& overload : best) {
        std::optional<Operand> own;
        try {
            own = overload.call(self, arguments, scope);
        } catch (const Unsupported&) {
            if (!differOnlyInConst || (!result && &overload == &best.back())) {
                throw;
            }
            continue;
        }
        result = result ? agreedResult(*result, *own) : *own;
    }
    return result.value();
} catch (const UnreadableFunction&) {
    throw;
} catch (const Unsupported& why) {
    throw UnreadableFunction(name, why.what());
}

/// The methods of std::vector, std::array and the smart pointers.
std::optional<Operand> callStandardMethod(const Object& self, std::string_view name,
                                          std::span<const Operand> arguments, const Scope& scope) {
    if (const auto pointer = ownedPointerOf(self); pointer && name == "get" && arguments.empty()) {
        return Operand{.object = pointer};
    }
    if (!isVectorOrArray(self.type)) {
        return std::nullopt;
    }
    if ((name == "at" || name == "operator[]") && arguments.size() == 1) {
        return Operand{.object = elementOf({.object = self}, operandValue(arguments[0]), scope)};
    }
    if (name == "data" && arguments.empty()) {
        return Operand{.object = self.element(Term::word(0), scope.point), .isAddress = true};
    }
    if (name == "size" && arguments.empty()) {
        return Operand{.number = self.length(scope.point).convertedTo({NumberType::Kind::Unsigned})};
    }
    if ((name == "front" || name == "back") && arguments.empty()) {
        const Term last = self.length(scope.point).convertedTo({}).apply("-", Term::word(1));
        return Operand{.object = self.element(name == "back" ? last : Term::word(0), scope.point)};
    }
    return std::nullopt;
}

std::optional<Operand> callIfMethod(const Object& self, const std::string& name,
                                    std::span<const Operand> arguments, const Scope& scope) {
    std::optional<Operand> result;
    findInLineage(self, [&](const Object& part) {
        result = callStandardMethod(part, name, arguments, scope);
        result = result ? result : callLibraryMethod(part, name, arguments, scope);
        if (const names::Entries methods = result ? names::Entries() : declaredIn(part.type, name);
            !methods.empty()) {
            result = callBestOverload(methods, name, part, arguments, scope);
        }
        return result.has_value();
    });
    return result;
}

} // namespace

Operand callMethod(const Object& self, const std::string& name, std::span<const Operand> arguments,
                   const Scope& scope) {
    const std::optional<Operand> result = callIfMethod(self, name, arguments, scope);
    return result ? *result : throw Unsupported("it calls a function that the debug information lacks");
}

Operand callFunction(const std::string& name, std::span<const Operand> arguments, const Scope& scope) {
    std::optional<Object> self = scope.call != nullptr ? scope.call->self : std::nullopt;
    if (scope.call == nullptr && std::ranges::any_of(scope.outer, names::isClass)) {
        const std::optional<Object> pointer = scope.variable("this");
        self = pointer ? std::optional(pointer->target()) : std::nullopt;
    }
    if (const auto result =
            self && !name.contains(':') ? callIfMethod(*self, name, arguments, scope) : std::nullopt) {
        return *result;
    }
    const names::Entries functions = visibleDeclarations(name, scope);
    if (std::ranges::none_of(functions, names::isFunction)) {
        throw Unsupported(scope.call != nullptr ? "it calls " + name
                                                : "it calls a function that the debug information lacks");
    }
    return callBestOverload(functions, name, std::nullopt, arguments, scope);
}

bool hasMethod(const Object& self, std::string_view name) {
    return findInLineage(self, [name](const Object& part) { return !declaredIn(part.type, name).empty(); });
}

std::optional<Object> variableOfCall(const AccessorCall& call, const std::string& name, const Scope& body) {
    if (const auto parameter = call.parameters.find(name); parameter != call.parameters.end()) {
        return parameter->second;
    }
    names::Entries templates{names::declarationOf(body.blocks.back())};
    std::ranges::copy_if(body.outer, std::back_inserter(templates), names::isClass);
    for (const Dwarf_Die scope : templates) {
        for (const Dwarf_Die one : declaredIn(scope, name)) {
            if (tagOf(one) == DW_TAG_template_value_parameter && attributeOf(one, DW_AT_const_value)) {
                return Object{typeOf(one), storageOf(one, body.point)};
            }
        }
    }
    return std::nullopt;
}

std::optional<CastType> numberTypeNamed(const std::string& name, const Scope& scope) {
    if (const auto builtin = builtinTypeNamed(name)) {
        return builtin;
    }
    const names::Entries found = visibleDeclarations(name, scope);
    const bool isAlias = !found.empty() && (tagOf(found[0]) == DW_TAG_typedef ||
                                            tagOf(found[0]) == DW_TAG_template_type_parameter);
    return isAlias && isNumberType(typeOf(found[0])) ? std::optional(CastType::of(typeOf(found[0])))
                                                     : std::nullopt;
}

} // namespace stopline::expression
