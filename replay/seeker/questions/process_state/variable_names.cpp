#include "replay/seeker/questions/process_state/variable_names.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/function_names.h"
#include "gdbmi/source/brackets.h"
#include "replay/protocol/untyped_names.h"
#include "replay/seeker/mechanisms/names/entries.h"

#include <charconv>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <set>

namespace stopline::verify {

namespace {

void indexClasses(Dwarf_Die scope, std::map<std::string, Dwarf_Die, std::less<>>& classes) {
    for (Dwarf_Die child : debuginfo::childrenOf(scope)) {
        const int tag = debuginfo::tagOf(child);
        if (tag == DW_TAG_namespace) {
            indexClasses(child, classes);
        } else if ((tag == DW_TAG_structure_type || tag == DW_TAG_class_type) &&
                   dwarf_hasattr(&child, DW_AT_declaration) == 0) {
            classes.emplace(debuginfo::nameOf(child), child);
        }
    }
}

/// All elements of an array have the same key.
std::string withoutSubscripts(const Variable& variable) {
    std::string key = variable.function + ' ';
    int depth = 0;
    for (const char letter : variable.name) {
        depth += source::depthChange(letter, "()[]");
        if (depth == 0 || letter < ',' || letter > '9') {
            key += letter;
        }
    }
    return key;
}

std::optional<expression::NumberType> numberTypeAt(const TypedPath& path) {
    try {
        return path.type && debuginfo::tagOf(*path.type) != DW_TAG_pointer_type
                   ? std::optional(expression::numberTypeOf(*path.type))
                   : std::nullopt;
    } catch (const std::runtime_error&) { // it is no plain number
        return std::nullopt;
    }
}

} // namespace

std::string numberText(std::string_view bytes, expression::NumberType type) {
    const expression::Number number = expression::Number::decode(bytes, type);
    std::array<char, 32> text{};
    char* const end = text.data() + text.size();
    const auto print = [&](auto value) {
        return std::string(text.data(), std::to_chars(text.data(), end, value).ptr);
    };
    if (type.isReal()) {
        return type.bytes == 4 ? print(float(number.real)) : print(number.real);
    }
    return type.kind == expression::NumberType::Kind::Signed ? print(number.integer)
                                                             : print(std::uint64_t(number.integer));
}

std::string qualifierOf(Dwarf_Die variable) {
    std::string text;
    for (const Dwarf_Die scope : names::scopesAround(variable)) {
        if (debuginfo::tagOf(scope) != DW_TAG_common_block && !debuginfo::nameOf(scope).empty()) {
            text.insert(0, "::").insert(0, debuginfo::nameOf(scope));
        }
    }
    return text;
}

std::string VariableNames::uniqueName(const Named& named) {
    const LoadedFile* file = named.global ? m_live.files.at(named.whole.begin) : nullptr;
    std::string name = named.variable.name;
    if (Index* index = file != nullptr ? &indexOf(file->path) : nullptr;
        index != nullptr && index->statics &&
        index->statics->hasNamesake(named.variable.root, named.whole.begin - index->bias)) {
        const std::size_t start =
            name.starts_with(kReachedPrefix) ? std::string_view(kReachedPrefix).size() : 0;
        name.insert(name.find_first_not_of("(*", start), qualifierOf(*named.global));
    }
    return name;
}

VariableNames::Index& VariableNames::indexOf(const std::string& path) {
    const auto [found, isNew] = m_indexes.try_emplace(path);
    Index& index = found->second;
    if (isNew) {
        index.module = m_image.withDebugInformation(path);
        index.dwarf = index.module != nullptr ? dwfl_module_getdwarf(index.module, &index.bias) : nullptr;
        if (index.dwarf != nullptr) {
            index.statics.emplace(index.dwarf);
            index.units = debuginfo::unitsOf(index.dwarf);
        }
    }
    return index;
}

std::optional<Dwarf_Die> VariableNames::findClass(const std::string& name) {
    for (const LoadedFile& file : m_live.files.all()) {
        if (!file.own) {
            continue;
        }
        Index& index = indexOf(file.path);
        for (; index.unitsWithClasses < index.units.size() && !index.classes.contains(name);
             ++index.unitsWithClasses) {
            indexClasses(index.units[index.unitsWithClasses], index.classes);
        }
        if (const auto found = index.classes.find(name); found != index.classes.end() && !name.empty()) {
            return found->second;
        }
    }
    return std::nullopt;
}

/// The table of a base class that does not start the object has an offset before it.
std::string VariableNames::classAt(Address object) {
    constexpr std::string_view kPrefix = "vtable for ";
    const Address table = m_live.space.word(object);
    const std::string symbol = m_live.files.isOwn(table) ? m_image.symbolAt(table) : std::string();
    if (!symbol.starts_with("_ZTV") || m_live.space.word(table - 2 * sizeof table) != 0) {
        return {};
    }
    const std::string name =
        debuginfo::readableFunctionName(symbol).substr(std::min(kPrefix.size(), symbol.size()));
    const std::size_t scope = name.rfind("::", name.find('<'));
    return scope == std::string::npos ? name : name.substr(scope + 2);
}

PathFinder VariableNames::finderFor(const Surroundings& around) {
    return {around, [this](const std::string& name) { return findClass(name); },
            [this](Address object) { return classAt(object); }};
}

VariableNames::Named VariableNames::nameInRoot(const Root& root, Address target, Surroundings& around) {
    Named named{{root.name, {}, root.live, {root.live, root.live + root.size}},
                {{}, root.name, root.function}};
    around = root.around;
    if (root.kind == Root::Kind::Variable) {
        named.path = finderFor(around).start(*root.variable, root.live);
        named.whole = {root.live, root.live + root.size};
    } else if (root.kind == Root::Kind::Array) {
        if (root.variable) {
            const PathFinder finder = finderFor(around);
            named.path.type = finder.start(*root.variable, root.live).type;
            named.path.array = finder.bytesWithPointers(named.path) == 0 ? named.path.array : Range();
        }
        auto offset = std::int64_t(target - root.live - bytesBeforeFirst(root.axes));
        named.path.text += root.axes.empty() ? "" : subscriptsAt(root.axes, offset, around.fortran);
        named.path.address = target - Address(offset);
        named.variable.root = root.name.substr(0, root.name.find_first_of(".["));
    } else if (root.kind == Root::Kind::Frame) {
        named.path.text = "the stack frame of " + (root.function.empty() ? root.name : root.function);
        named.variable = {};
    } else if (Index& index = indexOf(root.name);
               auto found = index.statics ? index.statics->staticAt(target - index.bias) : std::nullopt) {
        Dwarf_Die unit;
        around.point = {index.module, 0, index.bias};
        around.thread.read = [this](Address address, std::uint64_t size) {
            return m_live.space.read(address, size);
        };
        around.thread.registers.resize(processor::kFirstVector);
        around.fortran =
            dwarf_diecu(&found->first, &unit, nullptr, nullptr) != nullptr && debuginfo::isFortranUnit(&unit);
        named.path = finderFor(around).start(found->first, found->second + index.bias);
        named.variable.root = named.path.text;
        named.global = found->first;
        const Address begin = named.path.address;
        named.whole = {begin, begin + (named.path.type ? bytesOf(*named.path.type, begin, around) : 0)};
    } else {
        GElf_Off offset = 0;
        GElf_Sym symbol{};
        const char* text = index.module != nullptr ? dwfl_module_addrinfo(index.module, target, &offset,
                                                                          &symbol, nullptr, nullptr, nullptr)
                                                   : nullptr;
        const bool known = text != nullptr && offset < symbol.st_size;
        named.path.text = known ? debuginfo::readableFunctionName(text) : kDataPrefix + fileNameOf(root.name);
        named.path.array = known ? Range{target - offset, target - offset + symbol.st_size} : Range();
        named.whole = named.path.array;
        named.variable.root = known ? named.path.text : std::string();
    }
    return named;
}

VariableNames::Named VariableNames::name(std::size_t object, Address target, std::uint8_t bits) {
    constexpr std::size_t kLongestName = 160;
    constexpr std::uint8_t kAllBits = 0xff;
    std::vector<const Object*> way;
    for (std::size_t number = object; number != Object::kNone; number = way.back()->parent) {
        way.push_back(&m_objects[number]);
    }
    const auto targetIn = [&](std::size_t level) { return level == 0 ? target : way[level - 1]->slot; };
    Surroundings around;
    Named named = nameInRoot(m_roots[way.back()->root], targetIn(way.size() - 1), around);
    const PathFinder finder = finderFor(around);
    TypedPath& path = named.path;
    bool reachedBlindly = false;
    for (std::size_t level = way.size(); level-- > 0;) {
        path = finder.descend(std::move(path), targetIn(level), level == 0 ? bits : kAllBits);
        if (level == 0 || (path.ignored && path.type)) {
            break;
        }
        const Object& next = *way[level - 1];
        path.type = path.text.size() < kLongestName ? path.type : std::nullopt;
        path = finder.follow(path, next.entry, targetIn(level - 1), {next.live, next.live + next.size});
        reachedBlindly = !path.type;
        named.extent = finder.bytesWithPointers(path);
    }
    if (reachedBlindly) {
        named.variable.name = kReachedPrefix + path.text;
    } else if (path.pointee) {
        named.variable.name = "*" + path.text;
    } else {
        named.variable.name = path.text;
    }
    return named;
}

std::vector<Variable> VariableNames::of(const std::vector<const MemoryDifferences::Entry*>& entries,
                                        const std::function<void()>& tick) {
    constexpr int kMostNamesInObject = 256;
    std::vector<Variable> variables;
    std::set<std::string> keys;
    for (const MemoryDifferences::Entry* entry : entries) {
        const Object& object = m_objects[entry->object];
        const Root& root = m_roots[object.root];
        const bool isRoot = object.parent == Object::kNone;
        const auto liveBytes = [&](Address address, std::uint64_t size) {
            return isRoot && !root.liveBytes.empty() ? root.liveBytes.substr(address - object.live, size)
                                                     : m_live.space.read(address, size);
        };
        int names = 0;
        for (std::uint64_t at = 0; at < entry->masks.size() * 8 && names < kMostNamesInObject;) {
            if (const unsigned rest = unsigned{entry->masks[at / 8]} >> at % 8; (rest & 1) == 0) {
                at += rest == 0 ? 8 - at % 8 : 1;
                continue;
            }
            tick();
            const auto sample = entry->samples.find(at / 8);
            const std::string word = sample == entry->samples.end()
                                         ? std::string()
                                         : std::string(reinterpret_cast<const char*>(&sample->second), 8);
            const Address target = object.live + at;
            Named named = name(entry->object, target,
                               word.empty() ? 0xff : std::uint8_t(word[at % 8] ^ liveBytes(target, 1)[0]));
            const TypedPath& path = named.path;
            Variable& variable = named.variable;
            const auto number = root.kind == Root::Kind::Array ? root.element : numberTypeAt(path);
            if (number && !word.empty() && path.address / 8 == target / 8 &&
                path.address % 8 + number->bytes <= 8) {
                variable.live = numberText(liveBytes(path.address, number->bytes), *number);
                variable.replayed = numberText(word.substr(path.address % 8, number->bytes), *number);
            }
            const Range whole = path.array.holds(target) ? path.array : Range{target, target + 1};
            const Address end = std::min(whole.end, object.live + object.size);
            variable.begin =
                object.replayed + (isRoot ? std::max(whole.begin, object.live) - object.live : 0);
            variable.end = object.replayed + (isRoot ? end - object.live : object.size);
            at = std::max(at + 1, end - object.live);
            if (path.ignored) {
                continue;
            }
            ++names;
            variable.name = uniqueName(named);
            STOPLINE_LOG(variable.name, " differs at byte ", target - object.live, " of ", object.size, ": ",
                         m_live.space.word(target / 8 * 8), " live, ", word.empty() ? 0 : sample->second,
                         " replayed");
            if (keys.insert(withoutSubscripts(variable)).second) {
                variables.push_back(std::move(variable));
            }
            if (variables.size() > kMostVariables) {
                return variables;
            }
        }
    }
    return variables;
}

} // namespace stopline::verify
