#include "replay/seeker/mechanisms/expression/scope.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/locations.h"
#include "replay/seeker/mechanisms/expression/accessors.h"
#include "replay/seeker/mechanisms/expression/classes.h"
#include "replay/seeker/mechanisms/expression/scope_finder.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/names/fortran_types.h"
#include "replay/seeker/mechanisms/names/statics.h"

#include <algorithm>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>

namespace stopline::expression {

namespace {

constexpr std::size_t kDeepestScope = 200;

using names::isFunction;

/// Extends `path` to the innermost entry whose code has the address. A nested function lies outside the code
/// of its host, so all scopes are searched until a function is found.
bool descend(std::vector<Dwarf_Die>& path, std::uint64_t address, bool inFunction) {
    for (Dwarf_Die child : path.size() < kDeepestScope ? childrenOf(path.back()) : std::vector<Dwarf_Die>()) {
        const int tag = tagOf(child);
        const bool isCode = isFunction(child) || tag == DW_TAG_lexical_block;
        const bool covers =
            isCode && (inFunction || tag == DW_TAG_subprogram) && dwarf_haspc(&child, address) > 0;
        if (covers || (!inFunction && (isCode || tag == DW_TAG_namespace || tag == DW_TAG_module ||
                                       tag == DW_TAG_class_type || tag == DW_TAG_structure_type))) {
            path.push_back(child);
            if (descend(path, address, covers) || covers) {
                return true;
            }
            path.pop_back();
        }
    }
    return false;
}

bool hasFixedPlace(Dwarf_Die variable) {
    return names::fixedAddressOf(variable) || attributeOf(variable, DW_AT_const_value);
}

bool isOptimised(const Scope& scope) {
    const std::string_view producer = textOf(scope.unit, DW_AT_producer);
    if (!producer.starts_with("GNU")) {
        // LLVM describes call sites only when it optimises. Flang describes none, but drops the frame
        // pointer.
        const auto base =
            debuginfo::LocationExpression::of(attributeOf(scope.point.function, DW_AT_frame_base));
        return (scope.fortran && !base.empty() && !base.anchor(0).isRegister(processor::kFramePointer)) ||
               attributeOf(scope.point.function, DW_AT_call_all_calls) ||
               attributeOf(scope.point.function, DW_AT_GNU_all_call_sites);
    }
    const std::size_t option = producer.rfind(" -O");
    return option != std::string_view::npos && !producer.substr(option).starts_with(" -O0");
}

/// The scopes around a function in the source. `around` has the entries that contain its code, which know
/// more locations than their abstract origins.
std::vector<Dwarf_Die> outerScopesOf(Dwarf_Die function, const std::vector<Dwarf_Die>& around,
                                     ScopeFinder& finder) {
    std::vector<Dwarf_Die> outer;
    for (auto scopes = finder.scopesAround(function); !scopes.empty() && outer.size() < kDeepestScope;) {
        const Dwarf_Die scope = scopes.front();
        const auto concrete = std::ranges::find(around, names::identityOf(scope), names::identityOf);
        outer.push_back(concrete != around.end() ? *concrete : scope);
        scopes = finder.scopesAround(scope); // a definition can lie outside its class or namespace
    }
    return outer;
}

/// The loader binds a library's global variable to the program's copy, if there is one.
bool isOverridden(Dwarf_Die global, const Scope& scope) {
    const char* own =
        dwfl_module_info(scope.point.module, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr, nullptr);
    const debuginfo::ElfFile file(own != nullptr ? own : "");
    return attributeOf(global, DW_AT_external) && file.valid() && file.interpreter().empty() &&
           std::ranges::any_of(scope.files, [&](const std::string& other) {
               std::error_code error;
               return other != own && std::filesystem::is_regular_file(other, error) &&
                      debuginfo::ElfFile(other).exports(names::symbolOf(global));
           });
}

Object objectOf(Dwarf_Die entry, const CodePoint& point) {
    return {tagOf(entry) == DW_TAG_enumerator ? names::scopesAround(entry).at(0) : typeOf(entry),
            storageOf(entry, point)};
}

/// In a SELECT TYPE, a polymorphic scalar has the type of the guard.
Object narrowed(const Object& variable, const std::string& guardedType, const Scope& scope) {
    if (guardedType.empty()) {
        return variable;
    }
    const bool isIndirect = variable.isPointer() || tagOf(variable.type) == DW_TAG_reference_type;
    const Object container = isIndirect ? variable.target() : variable;
    const auto data = names::isClassContainer(container.type) ? container.member("_data") : std::nullopt;
    const auto type = names::derivedTypeNamed(scope, guardedType);
    if (!data || !data->isPointer() || !type) {
        return variable;
    }
    return {*type, {data->storage.load({})}};
}

/// The entries whose code has an address of the linker, innermost first. Empty outside of functions.
names::Entries entriesAt(Dwarf_Die unit, std::uint64_t address) {
    names::Entries path{unit};
    return descend(path, address, false) ? names::Entries(path.rbegin(), path.rend()) : names::Entries();
}

Scope scopeOf(const CodePoint& point, const names::Entries& path, names::Entries::const_iterator function,
              int line, ScopeFinder& finder) {
    auto innermost = function;
    while (innermost != path.begin() && !isFunction(*std::prev(innermost))) {
        --innermost;
    }
    Dwarf_Die unit = path.back();
    Scope scope{{unit,
                 {innermost, function + 1},
                 outerScopesOf(*function, {function + 1, path.end()}, finder),
                 line,
                 debuginfo::isFortranUnit(&unit)},
                point};
    scope.point.function = *std::ranges::find(path, DW_TAG_subprogram, tagOf);
    scope.optimised = isOptimised(scope);
    Dwarf_Addr bias = 0;
    scope.dwarf = dwfl_module_getdwarf(point.module, &bias);
    return scope;
}

Scope scopeOf(const CodePoint& point, const names::Entries& path, names::Entries::const_iterator function,
              int line) {
    ScopeFinder finder;
    return scopeOf(point, path, function, line, finder);
}

void addInlinedCalls(Dwarf_Die scope, std::vector<ScopeFinder::InlinedCall>& calls, std::size_t depth) {
    for (const Dwarf_Die child : depth < kDeepestScope ? childrenOf(scope) : names::Entries()) {
        const int tag = tagOf(child);
        if (tag == DW_TAG_inlined_subroutine) {
            const std::string path(debuginfo::declaredFileOf(child));
            calls.push_back({child, names::lineOf(child), path.substr(path.rfind('/') + 1)});
        }
        if (tag == DW_TAG_inlined_subroutine || tag == DW_TAG_lexical_block) {
            addInlinedCalls(child, calls, depth + 1);
        }
    }
}

/// Finds the function whose heading is the last one before a line, and its copy nearest to an address.
struct FunctionOfLine {
    std::filesystem::path file;
    int line;
    std::uint64_t address;
    Dwarf_Die found;
    int heading = 0;
    std::uint64_t nearest = address;

    [[nodiscard]] std::uint64_t distanceTo(std::uint64_t code) const {
        return std::max(code, address) - std::min(code, address);
    }

    void offer(Dwarf_Die function, int first, std::uint64_t code) {
        if (first > heading || (first == heading && first != 0 && distanceTo(code) < distanceTo(nearest))) {
            std::tie(found, heading, nearest) = std::tuple(function, first, code);
        }
    }

    void offer(Dwarf_Die function, Dwarf_Die placed) {
        const int first = names::lineOf(placed);
        if (first <= line && std::filesystem::path(debuginfo::declaredFileOf(placed)).filename() == file) {
            offer(function, first, address);
        }
    }

    void offerInlined(const ScopeFinder::InlinedCall& call, ScopeFinder& finder) {
        if (call.heading == 0 || call.heading < heading || call.heading > line ||
            call.fileName != file.native()) {
            return;
        }
        // The function around a lambda or a local class goes on after it.
        const names::Entries& around = finder.scopesAround(call.entry);
        if (std::ranges::any_of(around, isFunction) && std::ranges::any_of(around, names::isClass) &&
            call.entry.addr != found.addr) {
            return;
        }
        Dwarf_Die entry = call.entry;
        Dwarf_Addr base = 0;
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&entry, next, &base, &begin, &end)) > 0;) {
            if (begin < end) {
                offer(entry, call.heading, std::clamp(address, begin, end - 1));
            }
        }
    }
};

std::pair<std::string, int> positionOf(Dwarf_Line* row) {
    int line = 0;
    dwarf_lineno(row, &line);
    const char* file = dwarf_linesrc(row, nullptr, nullptr);
    return {file != nullptr ? file : "", line};
}

/// The rows of the statements that begin at an address of the linker. The last one comes first.
std::vector<Dwarf_Line*> statementRowsAt(Dwarf_Die unit, std::uint64_t address) {
    std::vector<Dwarf_Line*> found;
    Dwarf_Lines* table = nullptr;
    std::size_t count = 0;
    dwarf_getsrclines(&unit, &table, &count);
    for (std::size_t i = 0; i < count; ++i) {
        Dwarf_Line* row = dwarf_onesrcline(table, i);
        Dwarf_Addr own = 0;
        bool begins = false;
        dwarf_lineaddr(row, &own);
        dwarf_linebeginstatement(row, &begins);
        if (own == address && begins) {
            found.insert(found.begin(), row);
        }
    }
    return found;
}

/// `root` has the line table.
Scope scopeOfCondition(const CodePoint& point, const names::Entries& path, Dwarf_Die root) {
    const auto rows = statementRowsAt(root, point.address - point.bias);
    const auto [file, line] =
        positionOf(rows.empty() ? dwarf_getsrc_die(&root, point.address - point.bias) : rows[0]);
    auto function = std::ranges::find_if(path, isFunction);
    Scope scope = Scope::ofFrame(point, path.back(), int(constantOf(*function, DW_AT_call_line).value_or(0)),
                                 file, line)
                      .value_or(Scope());
    for (Dwarf_Die call = *function;
         tagOf(call) == DW_TAG_inlined_subroutine && dwarf_haspc(&call, point.address - point.bias - 1) <= 0;
         call = *function) {
        function = std::find_if(function + 1, path.end(), isFunction);
        scope.callers.push_back(
            scopeOf(point, path, function, int(constantOf(call, DW_AT_call_line).value_or(0))));
    }
    return scope;
}

} // namespace

Scope Scope::ofCondition(debuginfo::ProcessImage& image, std::uint64_t address) {
    Dwfl_Module* module = image.withDebugInformation(image.fileAt(address));
    Dwarf_Addr bias = 0;
    // Clang writes no table of the units' addresses.
    for (Dwarf_Die* unit = nullptr;
         module != nullptr && (unit = dwfl_module_nextcu(module, unit, &bias)) != nullptr;) {
        const auto content =
            dwarf_haspc(unit, address - bias) > 0 ? debuginfo::contentOf(*unit) : std::nullopt;
        if (const auto path = content ? entriesAt(*content, address - bias) : names::Entries();
            !path.empty()) {
            Scope scope = scopeOfCondition({module, address, bias}, path, *unit);
            scope.point.asGdb = true;
            scope.readsAccessors = true;
            scope.files = image.files();
            return scope;
        }
    }
    throw Unsupported("the code has no debug information");
}

std::optional<Scope> Scope::at(const CodePoint& point, Dwarf_Die unit, const std::string& file, int line) {
    return ScopeFinder().at(point, unit, file, line);
}

const names::Entries& ScopeFinder::scopesAround(Dwarf_Die entry) {
    const auto [scopes, isNew] = m_scopes.try_emplace(names::declarationOf(entry).addr);
    if (isNew) {
        scopes->second = names::scopesAround(entry);
    }
    return scopes->second;
}

const std::vector<ScopeFinder::InlinedCall>& ScopeFinder::callsIn(Dwarf_Die function) {
    const auto [calls, isNew] = m_calls.try_emplace(function.addr);
    if (isNew) {
        addInlinedCalls(function, calls->second, 0);
    }
    return calls->second;
}

names::Entries ScopeFinder::entriesAround(Dwarf_Die unit, std::uint64_t address) {
    for (names::Entries& known : m_functions) {
        if (known.front().addr == unit.addr && dwarf_haspc(&known.back(), address) > 0) {
            names::Entries path = known;
            descend(path, address, true);
            return {path.rbegin(), path.rend()};
        }
    }
    const names::Entries path = entriesAt(unit, address);
    const auto function = std::ranges::find(path, DW_TAG_subprogram, tagOf);
    if (function != path.end()) {
        m_functions.emplace_back(path.rbegin(), std::make_reverse_iterator(function));
    }
    return path;
}

std::optional<Scope> ScopeFinder::at(const CodePoint& point, Dwarf_Die unit, const std::string& file,
                                     int line) {
    const std::uint64_t address = point.address - point.bias;
    const names::Entries path = entriesAround(unit, address);
    if (path.empty()) {
        return std::nullopt;
    }
    // A statement often begins with the code of a function that is inlined into it, or with that of its
    // caller.
    const auto owner = std::ranges::find(path, DW_TAG_subprogram, tagOf);
    FunctionOfLine own{std::filesystem::path(file).filename(), line, address, *owner};
    for (auto function = path.begin(); function <= owner; ++function) {
        // A lambda has the position of its class, and an OpenMP region that of the function around it.
        const auto around = isFunction(*function) && names::lineOf(*function) == 0 ? scopesAround(*function)
                                                                                   : names::Entries();
        const auto placed = std::ranges::find_if(around, names::lineOf);
        // A line that calls a lambda, or follows such a line, lies outside of it.
        const auto call = int(constantOf(*function, DW_AT_call_line).value_or(0));
        const bool hasReturned =
            placed != around.end() && names::lineOf(*placed) < call && call <= line &&
            constantOf(*function, DW_AT_call_file) == constantOf(*placed, DW_AT_decl_file);
        if (isFunction(*function) && !hasReturned) {
            own.offer(*function, placed != around.end() ? *placed : *function);
        }
        // gfortran gives the `main` around an inlined program the line of the program's first USE.
        if (isFunction(*function) && attributeOf(*function, DW_AT_main_subprogram)) {
            break;
        }
    }
    // No other call is nearer than one that has the address.
    for (const InlinedCall& call : callsIn(*owner)) {
        if (call.heading != own.heading || own.nearest != address) {
            own.offerInlined(call, *this);
        }
    }
    const names::Entries nearby = own.nearest != address ? entriesAround(unit, own.nearest) : path;
    const auto function = std::ranges::find(nearby, own.found.addr, &Dwarf_Die::addr);
    if (function == nearby.end()) {
        return scopeOf(point, path, owner, line, *this);
    }
    Scope scope = scopeOf(point, nearby, function, line, *this);
    scope.nearbyCode = own.nearest != address ? own.nearest + point.bias : 0;
    return scope;
}

std::optional<Scope> Scope::ofFrame(const CodePoint& point, Dwarf_Die unit, int callLine,
                                    const std::string& file, int line) {
    auto ofLine = at(point, unit, file, line);
    if (!ofLine) {
        return std::nullopt;
    }
    if (ofLine->nearbyCode != 0) { // it counts unless a statement of the frame's function begins here too
        const auto rows = statementRowsAt(unit, point.address - point.bias);
        const auto own = std::ranges::find_if(rows, [&](Dwarf_Line* row) {
            return at(point, unit, positionOf(row).first, positionOf(row).second)
                       .value_or(Scope())
                       .nearbyCode == 0;
        });
        if (own == rows.end() && !rows.empty()) {
            return ofLine;
        }
        line = rows.empty() ? 0 : positionOf(*own).second;
    }
    const names::Entries path = entriesAt(unit, point.address - point.bias);
    const auto isShown = [callLine](Dwarf_Die die) {
        return tagOf(die) == DW_TAG_subprogram || constantOf(die, DW_AT_call_line) == std::uint64_t(callLine);
    };
    return scopeOf(point, path, std::ranges::find_if(path, isShown), line);
}

Object Scope::suppliedVariable(const std::string& name, Dwarf_Die entry) const {
    const auto number = std::size_t(std::ranges::find(*supplied, name) - supplied->begin());
    if (number == supplied->size()) {
        supplied->push_back(name);
    }
    const Dwarf_Die type = typeOf(entry); // gdb follows references itself
    return {isReference(type) ? typeOf(type) : type, {Term::leaf(Term::Kind::Counter, number)}};
}

std::optional<Object> Scope::variable(const std::string& name) const {
    using enum names::Meaning::Kind;
    if (const auto own = call != nullptr ? variableOfCall(*call, name, *this) : std::nullopt) {
        return own;
    }
    const names::Meaning meaning = names::resolve(*this, name);
    if (call != nullptr && (!meaning.inScope || meaning.kind == Local || meaning.kind == Host)) {
        return std::nullopt; // the locals of an accessor have been replaced, and a lambda's host is gone
    }
    const bool isStored = (meaning.kind == Local || meaning.kind == Host || meaning.kind == Global) &&
                          !attributeOf(meaning.entry, DW_AT_const_value);
    // In an accessor, only an external name means the same to gdb.
    if (supplied != nullptr && isStored && (call == nullptr || attributeOf(meaning.entry, DW_AT_external))) {
        return suppliedVariable(call == nullptr ? name : "::" + meaning.spellings.at(0), meaning.entry);
    }
    for (const names::Viewpoint& caller : callers) {
        const names::Meaning other = names::resolve(caller, name);
        if (other.kind != Unknown && other.inScope && other.entry.addr != meaning.entry.addr) {
            throw Unsupported("it is not certain which variable `" + name + "` is");
        }
    }
    switch (meaning.kind) {
    case Unknown:
    case Other:
        return std::nullopt;
    case Local:
    case Host:
        if (meaning.address != 0) {
            return Object{typeOf(meaning.entry), {Term::word(std::int64_t(meaning.address + point.bias))}};
        }
        return meaning.kind == Local || hasFixedPlace(meaning.entry)
                   ? narrowed(objectOf(meaning.entry, point), meaning.guardedType, *this)
                   : throw Unsupported("a variable is in another frame");
    case Member: {
        if (call != nullptr) {
            return call->self ? memberOf(*call->self, name) : std::nullopt;
        }
        const auto self = name != "this" ? variable("this") : std::nullopt;
        return self ? self->target().member(name) : std::nullopt;
    }
    case Global:
        if (const auto definition = names::definitionOf(*this, meaning.entry);
            definition && !isOverridden(*definition, *this)) {
            return narrowed(objectOf(*definition, point), meaning.guardedType, *this);
        }
        break;
    case Ambiguous:
        throw Unsupported("`" + name + "` is ambiguous; write " + meaning.spellings[0] + " or " +
                          meaning.spellings[1]);
    case Dropped:
    case Elsewhere:
        break;
    }
    throw Unsupported("`" + name + "` has no location in this file");
}

bool Scope::hidesIntrinsic(const std::string& name) const {
    using enum names::Meaning::Kind;
    const names::Meaning meaning = names::resolve(*this, name);
    return meaning.inScope && meaning.kind != Unknown && (fortran || meaning.kind != Other);
}

bool Scope::hidesReduction(const std::string& name) const {
    const names::Meaning meaning = names::resolve(*this, name);
    const bool isFunctionOfC =
        !fortran && meaning.kind == names::Meaning::Kind::Other; // no unit describes prototypes
    return isFunctionOfC || (meaning.inScope && meaning.kind != names::Meaning::Kind::Unknown);
}

} // namespace stopline::expression
