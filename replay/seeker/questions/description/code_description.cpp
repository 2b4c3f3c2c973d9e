#include "replay/seeker/questions/description/code_description.h"

#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/step_targets.h"
#include "replay/seeker/questions/description/json.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::description {

using namespace debuginfo;

namespace {

using names::declarationOf;
using names::isClass;

constexpr int kDeepestEntry = 64;

/// Collects the functions of one name in one unit.
class FunctionDescriber {
  public:
    FunctionDescriber(Dwarf_Die root, std::string_view name, FunctionSources& sources)
        : m_root(root), m_name(name), m_sources(sources) {
        if (const auto content = contentOf(root)) {
            addScope(*content, {}, 0);
        }
    }

    [[nodiscard]] bool knowsClass(const std::string& name) const {
        return std::ranges::count(m_classes, withoutArguments(name)) != 0;
    }

    void describe(std::vector<Json>& functions) const {
        for (const Function& one : m_functions) {
            Dwarf_Die entry = one.entry;
            if (declarationOf(entry).addr == entry.addr) {
                functions.push_back(describe(one));
            }
        }
    }

  private:
    struct Function {
        Dwarf_Die entry;
        Dwarf_Die scope;
        std::string owner;
    };

    static std::string withoutArguments(std::string_view name) {
        return std::string(name.substr(0, name.find('<')));
    }

    /// Of a template with the wanted name.
    [[nodiscard]] bool isInstance(Dwarf_Die function) const {
        const std::string_view name = nameOf(function);
        return name.starts_with(m_name) && name.substr(m_name.size()).starts_with('<');
    }

    /// The name of a number's type, "*" for a pointer or an array, or else "=" and the name. References do
    /// not count.
    static Json typeOf(Dwarf_Die die) {
        auto type = plainTypeOf(die);
        if (type && (tagOf(*type) == DW_TAG_reference_type || tagOf(*type) == DW_TAG_rvalue_reference_type)) {
            type = plainTypeOf(*type);
        }
        const int tag = type ? tagOf(*type) : 0;
        const std::string name(type ? nameOf(*type) : "void");
        if (tag == DW_TAG_base_type) {
            return jsonText(name);
        }
        return jsonText(tag == DW_TAG_pointer_type || tag == DW_TAG_array_type ? "*" : '=' + name);
    }

    void addScope(Dwarf_Die scope, const std::string& owner, int depth) {
        for (Dwarf_Die child : depth < kDeepestEntry ? childrenOf(scope) : std::vector<Dwarf_Die>()) {
            if (tagOf(child) == DW_TAG_subprogram && (nameOf(child) == m_name || isInstance(child))) {
                m_functions.push_back({child, scope, owner});
            } else if (tagOf(child) == DW_TAG_namespace ||
                       (isClass(child) && dwarf_hasattr(&child, DW_AT_declaration) == 0)) {
                const std::string own(nameOf(child).empty() ? "(anonymous namespace)" : nameOf(child));
                const std::string inner = owner.empty() ? own : std::string(owner).append("::").append(own);
                m_classes.push_back(withoutArguments(inner));
                addScope(child, inner, depth + 1);
            }
        }
    }

    [[nodiscard]] Json describe(const Function& function) const {
        std::vector<Json> parameters;
        std::vector<Json> constants;
        for (const Dwarf_Die child : childrenOf(function.entry)) {
            if ((tagOf(child) == DW_TAG_formal_parameter && !attributeOf(child, DW_AT_artificial)) ||
                tagOf(child) == DW_TAG_unspecified_parameters) {
                parameters.push_back(typeOf(child));
            }
        }
        for (const Dwarf_Die child :
             isClass(function.scope) ? childrenOf(function.scope) : std::vector<Dwarf_Die>()) {
            if (const auto value = tagOf(child) == DW_TAG_template_value_parameter
                                       ? constantOf(child, DW_AT_const_value)
                                       : std::nullopt) {
                constants.push_back(jsonList({jsonText(nameOf(child)), typeOf(child), jsonNumber(*value)}));
            }
        }
        // The definition can follow its declaration.
        Dwarf_Die definition = function.entry;
        for (const Function& other : m_functions) {
            definition = declarationOf(other.entry).addr == function.entry.addr ? other.entry : definition;
        }
        Dwarf_Die root = m_root;
        const FunctionText text = textOf(definition, root, m_sources).value_or(FunctionText());
        return jsonObject(
            {{"owner", jsonText(function.owner)},
             {"member", jsonFlag(isClass(function.scope))},
             {"virtual", jsonFlag(constantOf(function.entry, DW_AT_virtuality).value_or(0) != 0)},
             {"template", jsonFlag(isInstance(function.entry))},
             {"types", jsonList(parameters)},
             {"result", typeOf(function.entry)},
             {"constants", jsonList(constants)},
             {"file", jsonText(definingFile(definition, &root))},
             {"parameters", jsonTexts(text.parameters)},
             {"returned", jsonTexts(text.returned())}});
    }

    Dwarf_Die m_root;
    std::string_view m_name;
    FunctionSources& m_sources;
    std::vector<Function> m_functions;
    std::vector<std::string> m_classes;
};

} // namespace

std::string describeFunctions(const OpenedCode& opened, const std::string& name, const std::string& owner) {
    if (!opened.function) {
        return kJsonNull;
    }
    FunctionSources sources;
    std::vector<Json> functions;
    Dwarf_CU* next = nullptr;
    for (Dwarf_Die root = opened.root;;) {
        if (const FunctionDescriber unit(root, name, sources); owner.empty() || unit.knowsClass(owner)) {
            unit.describe(functions);
            break;
        }
        if (dwarf_get_units(opened.dwarf(), next, &next, nullptr, nullptr, &root, nullptr) != 0 ||
            root.addr == nullptr) {
            break;
        }
    }
    return jsonList(functions);
}

std::string describeStepTargets(const OpenedCode& opened, std::size_t depth, int line) {
    if (!opened.function) {
        return kJsonNull;
    }
    DwarfLines lines(opened.dwarf());
    const StepTargets found = findStepTargets(lines, opened.address, depth, line);
    std::vector<Json> targets;
    for (const StepTarget& one : found.statements) {
        targets.push_back(jsonList(
            {jsonNumber(one.address + opened.bias), std::to_string(one.line), jsonFlag(one.inCaller)}));
    }
    return jsonObject({{"statements", jsonList(targets)}, {"inlines", jsonFlag(found.hasInlinedCalls)}});
}

} // namespace stopline::description
