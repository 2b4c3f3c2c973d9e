#include "gdbmi/debuginfo/code_description.h"

#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/step_targets.h"

#include <algorithm>
#include <dwarf.h>
#include <fcntl.h>
#include <gelf.h>
#include <memory>
#include <span>

namespace stopline::debuginfo {

namespace {

using Json = std::string;

constexpr int kDeepestEntry = 64;
constexpr const char* kJsonNull = "null";

Json jsonText(std::string_view text) {
    Json json = "\"";
    for (const char c : text) {
        json += c == '"' || c == '\\' ? Json{'\\', c} : Json{static_cast<unsigned char>(c) < ' ' ? ' ' : c};
    }
    return json + '"';
}

Json jsonList(const std::vector<Json>& items, std::string_view brackets = "[]") {
    Json json{brackets[0]};
    for (const Json& item : items) {
        json += (json.size() > 1 ? "," : "") + item;
    }
    return json + brackets[1];
}

Json jsonObject(std::initializer_list<std::pair<std::string_view, Json>> members) {
    std::vector<Json> items;
    for (const auto& [name, value] : members) {
        items.push_back(jsonText(name) + ':' + value);
    }
    return jsonList(items, "{}");
}

Json jsonTexts(std::vector<std::string> texts) {
    std::ranges::transform(texts, texts.begin(), jsonText);
    return jsonList(texts);
}

Json jsonNumber(std::uint64_t word) {
    return std::to_string(static_cast<std::int64_t>(word));
}

Json jsonFlag(bool holds) {
    return holds ? "true" : "false";
}

/// The entry that a concrete instance, and then a definition, stands for.
Dwarf_Die declarationOf(Dwarf_Die die) {
    for (const unsigned reference : {DW_AT_abstract_origin, DW_AT_abstract_origin, DW_AT_specification}) {
        die = dwarf_hasattr(&die, reference) != 0 ? referenceOf(die, reference).value_or(die) : die;
    }
    return die;
}

Json identityOf(Dwarf_Die die) {
    die = declarationOf(die);
    return jsonNumber(dwarf_dieoffset(&die));
}

Json symbolOf(Dwarf_Die function) {
    auto linkage = attributeOf(function, DW_AT_linkage_name);
    const char* name = linkage ? dwarf_formstring(&*linkage) : nullptr;
    return jsonText(name != nullptr ? name : nameOf(function));
}

/// The file of a LoadedCode.
class OpenedCode {
  public:
    explicit OpenedCode(const LoadedCode& code)
        : m_file(::open(code.file.c_str(), O_RDONLY | O_CLOEXEC)),
          m_dwarf(m_file.valid() ? dwarf_begin(m_file.get(), DWARF_C_READ) : nullptr, dwarf_end) {
        Elf* elf = dwarf_getelf(m_dwarf.get());
        std::size_t names = 0;
        if (elf == nullptr || elf_getshdrstrndx(elf, &names) != 0 ||
            (!code.buildId.empty() && ElfFile(code.file).buildId() != code.buildId)) {
            return;
        }
        GElf_Shdr header;
        for (Elf_Scn* section = nullptr;
             (section = elf_nextscn(elf, section)) != nullptr && gelf_getshdr(section, &header) != nullptr;) {
            if (const char* name = elf_strptr(elf, names, header.sh_name);
                name != nullptr && std::string_view(name) == ".text") {
                bias = code.text - header.sh_addr;
                address = code.address - bias;
                DwarfLines lines(m_dwarf.get());
                function = lines.functionOf(address);
                root = lines.unitOf(address).value_or(root);
            }
        }
    }
    [[nodiscard]] Dwarf* dwarf() const { return m_dwarf.get(); }

    std::uint64_t bias = 0;
    std::uint64_t address = 0; ///< the linker's
    std::optional<Dwarf_Die> function;
    Dwarf_Die root = {};

  private:
    FileDescriptor m_file;
    std::unique_ptr<Dwarf, decltype(&dwarf_end)> m_dwarf;
};

class FrameDescriber {
  public:
    explicit FrameDescriber(const OpenedCode& code) : m_code(code) {}

    Json describe(Dwarf_Die function) {
        addScope(function, 0, 0);
        Dwarf_Addr entry = 0;
        if (Dwarf_Addr base = 0, end = 0; dwarf_entrypc(&function, &entry) != 0) {
            dwarf_ranges(&function, 0, &base, &entry, &end);
        }
        std::ranges::reverse(m_variables);
        return jsonObject({{"symbol", symbolOf(function)},
                           {"entry", jsonNumber(entry + m_code.bias)},
                           {"base", property(function, DW_AT_frame_base)},
                           {"variables", jsonList(m_variables)},
                           {"call", m_call}});
    }

  private:
    /// Its code and its operand. A jump has the position of its target.
    [[nodiscard]] Json operation(Dwarf_Attribute* attribute, std::span<Dwarf_Op> all, Dwarf_Op& one) const {
        unsigned atom = one.atom;
        Json operand = jsonNumber(one.number);
        Dwarf_Attribute inner;
        Dwarf_Die die;
        Dwarf_Op* block = nullptr;
        std::size_t count = 0;
        if (atom == DW_OP_addr) {
            operand = jsonNumber(one.number + m_code.bias);
        } else if (atom == DW_OP_addrx || atom == DW_OP_GNU_addr_index) {
            Dwarf_Addr address = 0;
            const bool known =
                dwarf_getlocation_attr(attribute, &one, &inner) == 0 && dwarf_formaddr(&inner, &address) == 0;
            atom = known ? DW_OP_addr : 0;
            operand = jsonNumber(address + m_code.bias);
        } else if (atom == DW_OP_bra || atom == DW_OP_skip) {
            const std::uint64_t offset =
                one.offset + 3 + static_cast<std::uint64_t>(static_cast<std::int16_t>(one.number));
            operand = std::to_string(std::ranges::find(all, offset, &Dwarf_Op::offset) - all.begin());
        } else if (atom == DW_OP_entry_value || atom == DW_OP_GNU_entry_value) {
            const bool ofRegister = dwarf_getlocation_attr(attribute, &one, &inner) == 0 &&
                                    dwarf_getlocation(&inner, &block, &count) == 0 && count == 1 &&
                                    block->atom >= DW_OP_reg0 && block->atom <= DW_OP_reg31;
            atom = ofRegister ? DW_OP_entry_value : 0;
            operand = jsonNumber(ofRegister ? block->atom - DW_OP_reg0 : 0);
        } else if (atom == DW_OP_GNU_variable_value) {
            operand = dwarf_getlocation_die(attribute, &one, &die) == 0 ? identityOf(die) : "0";
        }
        return jsonList({jsonNumber(atom), operand});
    }

    /// As a DWARF expression. It is empty if it says nothing about the instruction, and null without the
    /// attribute.
    [[nodiscard]] Json property(Dwarf_Die die, unsigned name) const {
        auto attribute = attributeOf(die, name);
        if (!attribute) {
            return kJsonNull;
        }
        if (const auto variable = referenceOf(die, name)) {
            return jsonList({jsonList({jsonNumber(DW_OP_GNU_variable_value), identityOf(*variable)})});
        }
        Dwarf_Op* operations = nullptr;
        std::size_t count = 0;
        const int found = dwarf_getlocation_addr(&*attribute, m_code.address, &operations, &count, 1);
        const bool isList = attribute->form == DW_FORM_sec_offset || attribute->form == DW_FORM_loclistx;
        if (const auto value = found < 0 && !isList ? constantOf(die, name) : std::nullopt) {
            return jsonList({jsonList({jsonNumber(DW_OP_consts), jsonNumber(*value)})});
        }
        const std::span all(operations, found == 1 ? count : 0);
        std::vector<Json> program;
        for (Dwarf_Op& one : all) {
            program.push_back(operation(&*attribute, all, one));
        }
        return jsonList(program);
    }

    /// Also of an array behind pointers.
    [[nodiscard]] Json array(std::optional<Dwarf_Die> type) const {
        constexpr int kMostPointers = 3;
        int pointers = 0;
        for (; type && pointers < kMostPointers &&
               (tagOf(*type) == DW_TAG_pointer_type || tagOf(*type) == DW_TAG_reference_type);
             ++pointers) {
            type = plainTypeOf(*type);
        }
        if (!type || tagOf(*type) != DW_TAG_array_type) {
            return kJsonNull;
        }
        std::vector<Json> dimensions;
        for (const Dwarf_Die range : childrenOf(*type)) {
            if (tagOf(range) != DW_TAG_subrange_type) { // its rank is assumed
                return kJsonNull;
            }
            dimensions.push_back(jsonObject({{"lower", property(range, DW_AT_lower_bound)},
                                             {"upper", property(range, DW_AT_upper_bound)},
                                             {"count", property(range, DW_AT_count)},
                                             {"stride", property(range, DW_AT_byte_stride)}}));
        }
        return jsonObject({{"pointers", std::to_string(pointers)},
                           {"data", property(*type, DW_AT_data_location)},
                           {"allocatable", jsonFlag(attributeOf(*type, DW_AT_allocated).has_value())},
                           {"pointer", jsonFlag(attributeOf(*type, DW_AT_associated).has_value())},
                           {"dimensions", jsonList(dimensions)}});
    }

    [[nodiscard]] Json variable(Dwarf_Die die, std::uint64_t depth) const {
        const auto type = plainTypeOf(die);
        return jsonObject({{"id", identityOf(die)},
                           {"name", jsonText(nameOf(die))},
                           {"argument", jsonFlag(tagOf(die) == DW_TAG_formal_parameter)},
                           {"depth", jsonNumber(depth)},
                           {"bytes", jsonNumber(type ? constantOf(*type, DW_AT_byte_size).value_or(0) : 0)},
                           {"location", property(die, DW_AT_location)},
                           {"constant", property(die, DW_AT_const_value)},
                           {"array", array(type)}});
    }

    void addCall(Dwarf_Die site) {
        const bool standard = tagOf(site) == DW_TAG_call_site;
        auto end = attributeOf(site, standard ? DW_AT_call_return_pc : DW_AT_low_pc);
        if (Dwarf_Addr address = 0;
            !end || dwarf_formaddr(&*end, &address) != 0 || address != m_code.address + 1) {
            return;
        }
        std::vector<Json> arguments;
        for (const Dwarf_Die one : childrenOf(site)) {
            arguments.push_back(
                jsonList({property(one, DW_AT_location),
                          property(one, standard ? DW_AT_call_value : DW_AT_GNU_call_site_value)}));
        }
        const auto callee = referenceOf(site, standard ? DW_AT_call_origin : DW_AT_abstract_origin);
        m_call =
            jsonObject({{"symbol", callee ? symbolOf(*callee) : kJsonNull},
                        {"target", property(site, standard ? DW_AT_call_target : DW_AT_GNU_call_site_target)},
                        {"arguments", jsonList(arguments)}});
    }

    /// `depth` counts the inlined calls.
    void addScope(Dwarf_Die scope, std::uint64_t depth, int nesting) {
        std::vector<Dwarf_Die> inner;
        // An instance lists only the arguments that are left. They follow these, and so hide them.
        for (const Dwarf_Die child :
             dwarf_hasattr(&scope, DW_AT_abstract_origin) != 0
                 ? childrenOf(referenceOf(scope, DW_AT_abstract_origin).value_or(scope))
                 : std::vector<Dwarf_Die>()) {
            if (tagOf(child) == DW_TAG_formal_parameter) {
                m_variables.push_back(variable(child, depth));
            }
        }
        for (Dwarf_Die child : nesting < kDeepestEntry ? childrenOf(scope) : std::vector<Dwarf_Die>()) {
            const int tag = tagOf(child);
            if (tag == DW_TAG_variable || tag == DW_TAG_formal_parameter) {
                m_variables.push_back(variable(child, depth));
            } else if (tag == DW_TAG_call_site || tag == DW_TAG_GNU_call_site) {
                addCall(child);
            } else if ((tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) &&
                       dwarf_haspc(&child, m_code.address) > 0) {
                inner.push_back(child);
            }
        }
        for (const Dwarf_Die child : inner) {
            addScope(child, depth + (tagOf(child) == DW_TAG_inlined_subroutine ? 1 : 0), nesting + 1);
        }
    }

    const OpenedCode& m_code;
    std::vector<Json> m_variables;
    Json m_call = kJsonNull;
};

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

    static bool isClass(Dwarf_Die die) {
        return tagOf(die) == DW_TAG_class_type || tagOf(die) == DW_TAG_structure_type ||
               tagOf(die) == DW_TAG_union_type;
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
        return jsonText(tag == DW_TAG_base_type                                  ? name
                        : tag == DW_TAG_pointer_type || tag == DW_TAG_array_type ? "*"
                                                                                 : '=' + name);
    }

    void addScope(Dwarf_Die scope, const std::string& owner, int depth) {
        for (Dwarf_Die child : depth < kDeepestEntry ? childrenOf(scope) : std::vector<Dwarf_Die>()) {
            if (tagOf(child) == DW_TAG_subprogram && nameOf(child) == m_name) {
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

std::string describeFrame(const LoadedCode& code) {
    const OpenedCode opened(code);
    return opened.function ? FrameDescriber(opened).describe(*opened.function) : kJsonNull;
}

std::string describeFunctions(const LoadedCode& code, const std::string& name, const std::string& owner) {
    const OpenedCode opened(code);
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

std::string describeStepTargets(const LoadedCode& code, std::size_t depth, int line) {
    const OpenedCode opened(code);
    if (!opened.function) {
        return kJsonNull;
    }
    DwarfLines lines(opened.dwarf());
    std::vector<Json> targets;
    for (const StepTarget& one : findStepTargets(lines, opened.address, depth, line)) {
        targets.push_back(jsonList(
            {jsonNumber(one.address + opened.bias), std::to_string(one.line), jsonFlag(one.inCaller)}));
    }
    return jsonList(targets);
}

} // namespace stopline::debuginfo
