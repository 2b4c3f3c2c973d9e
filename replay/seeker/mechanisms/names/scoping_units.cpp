#include "replay/seeker/mechanisms/names/scoping_units.h"

#include "gdbmi/source/brackets.h"

#include <algorithm>

namespace stopline::names {

namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

/// Outside of brackets.
std::size_t findOutside(std::string_view text, std::string_view wanted) {
    int depth = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (depth == 0 && text.substr(at).starts_with(wanted)) {
            return at;
        }
        depth += source::depthChange(text[at], "()[]");
    }
    return kNowhere;
}

std::vector<std::string_view> itemsOf(std::string_view text, std::string_view separator = ",") {
    std::vector<std::string_view> items;
    while (!text.empty()) {
        items.push_back(text.substr(0, findOutside(text, separator)));
        text.remove_prefix(std::min(text.size(), items.back().size() + 1));
    }
    return items;
}

std::string leadingName(std::string_view text) {
    return std::string(text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_$")));
}

/// Removes the first of the prefixes that the text has.
bool take(std::string_view& text, std::initializer_list<std::string_view> prefixes) {
    const auto* found =
        std::ranges::find_if(prefixes, [text](std::string_view one) { return text.starts_with(one); });
    text.remove_prefix(found != prefixes.end() ? found->size() : 0);
    return found != prefixes.end();
}

void dropDigits(std::string_view& text) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of("0123456789")));
}

/// Each of these takes the text after the statement's keyword.
void addUse(ScopingUnit& unit, std::string_view text) {
    take(text, {",intrinsic::", ",non_intrinsic::", "::"});
    const std::string module = leadingName(text);
    text.remove_prefix(module.size());
    ModuleUse& use = unit.uses[module];
    use.whole = !take(text, {",only:"}) || use.whole;
    for (const std::string_view item : itemsOf(text)) {
        if (const std::size_t arrow = item.find("=>"); !item.empty() && item.find('(') == kNowhere) {
            use.listed[leadingName(item)] = item.substr(arrow == kNowhere ? 0 : arrow + 2);
        }
    }
}

void addAccess(ScopingUnit& unit, std::string_view text, bool isPublic) {
    take(text, {"::"});
    unit.publicByDefault = text.empty() ? isPublic : unit.publicByDefault;
    for (const std::string_view item : itemsOf(text)) {
        unit.isPublic[std::string(item)] = isPublic;
    }
}

void addDeclaration(ScopingUnit& unit, std::string_view text) {
    std::vector<std::string_view> attributes;
    if (const std::size_t colons = findOutside(text, "::"); colons != kNowhere) {
        attributes = itemsOf(text.substr(0, colons));
        text.remove_prefix(colons + 2);
    } else { // the kind or length
        take(text, {"*"});
        dropDigits(text);
        if (take(text, {"("})) {
            text.remove_prefix(findOutside(text, ")") + 1);
        }
    }
    for (const std::string_view item : itemsOf(text)) {
        unit.declared.insert(leadingName(item));
        for (const std::string_view attribute : attributes) {
            if (attribute == "public" || attribute == "private") {
                unit.isPublic[leadingName(item)] = attribute == "public";
            }
        }
    }
}

void addCommon(ScopingUnit& unit, std::string_view text) {
    const std::vector<std::string_view> parts = itemsOf(text, "/"); // every second one names a block
    for (std::size_t i = 0; i < parts.size(); i += 2) {
        addDeclaration(unit, parts[i]);
    }
}

std::string resultOf(std::string_view heading, std::string_view name) {
    constexpr std::string_view kClause = ")result(";
    const std::size_t clause = heading.find(kClause);
    return clause != kNowhere ? leadingName(heading.substr(clause + kClause.size())) : std::string(name);
}

class UnitReader {
  public:
    std::vector<ScopingUnit> units{1};

    /// False at the end of the unit's own statements.
    bool add(std::string_view text, int line) {
        dropDigits(text);
        if (findOutside(text, "=") < std::min(findOutside(text, "::"), findOutside(text, ","))) {
            return true; // an assignment, to a variable whose name may begin with a keyword
        }
        if (const std::string_view rest = text.substr(leadingName(text).size());
            rest.starts_with(':') && !rest.starts_with("::")) {
            text = rest.substr(1); // the name of a construct
        }
        if (take(text, {"endinterface", "endtype"})) {
            --m_skipped;
        } else if (!text.starts_with("type(") && !text.starts_with("typeis(") &&
                   take(text, {"type", "interface", "abstractinterface"})) {
            ++m_skipped;
        } else if (m_skipped > 0) {
            return true;
        } else if (text == "end" || take(text, {"contains", "endsubroutine", "endfunction", "endprogram",
                                                "endprocedure", "endmodule", "endsubmodule"})) {
            return false;
        } else if (!addConstruct(text, line)) {
            addSpecification(units[m_open.back()], text);
        }
        return true;
    }

  private:
    bool addConstruct(std::string_view text, int line) {
        if (m_open.size() > 1 && take(text, {"endblock", "endassociate", "endselect"})) {
            units[m_open.back()].lastLine = line;
            m_open.pop_back();
            return true;
        }
        if (take(text, {"typeis(", "classis("})) {
            units[m_open.back()].guards[line] = leadingName(text);
            return true;
        }
        if (take(text, {"classdefault"})) {
            units[m_open.back()].guards[line] = {};
            return true;
        }
        if (text != "block" && !take(text, {"associate(", "selecttype(", "selectrank(", "selectcase("})) {
            return false;
        }
        m_open.push_back(units.size());
        units.push_back({.firstLine = line, .selector = leadingName(text)});
        for (const std::string_view item : itemsOf(text)) {
            if (findOutside(item, "=>") != kNowhere) {
                units.back().declared.insert(leadingName(item));
            }
        }
        return true;
    }

    static void addSpecification(ScopingUnit& unit, std::string_view text) {
        if (take(text, {"use"})) {
            addUse(unit, text);
        } else if (const bool isPublic = take(text, {"public"}); isPublic || take(text, {"private"})) {
            addAccess(unit, text, isPublic);
        } else if (take(text, {"common"})) {
            addCommon(unit, text);
        } else if (take(text, {"include"})) {
            unit.includes = true;
        } else if (take(text, {"integer", "real", "complex", "logical", "character", "doubleprecision",
                               "doublecomplex", "type", "class", "dimension"})) {
            addDeclaration(unit, text);
        }
    }

    std::vector<std::size_t> m_open{0};
    int m_skipped = 0; ///< the depth of interfaces and derived types, whose names are their own
};

} // namespace

std::string ModuleUse::nameInModule(const std::string& local) const {
    if (const auto found = listed.find(local); found != listed.end()) {
        return found->second;
    }
    return whole && std::ranges::none_of(listed, [&local](const auto& one) { return one.second == local; })
               ? local
               : "";
}

bool ScopingUnit::exports(const std::string& name) const {
    const auto found = isPublic.find(name);
    return found != isPublic.end() ? found->second : publicByDefault;
}

std::string ScopingUnit::guardAt(int line) const {
    const auto next = guards.lower_bound(line);
    const bool isBeingTested = next != guards.end() && next->first == line;
    return next == guards.begin() || isBeingTested || line >= lastLine ? "" : std::prev(next)->second;
}

std::vector<ScopingUnit> readScopingUnits(const debuginfo::FortranSource& source, int line,
                                          std::string_view name) {
    if (!source.mentions(line, name)) {
        return {};
    }
    UnitReader reader;
    bool isHeading = !name.empty();
    for (const auto& statement : source.statements()) {
        for (const std::string_view text :
             itemsOf(statement.lastLine >= line ? std::string_view(statement.text) : "", ";")) {
            if (isHeading) {
                reader.units[0].result = resultOf(text, name);
            } else if (!reader.add(text, statement.firstLine)) {
                return reader.units;
            }
            isHeading = false;
        }
    }
    return reader.units;
}

} // namespace stopline::names
