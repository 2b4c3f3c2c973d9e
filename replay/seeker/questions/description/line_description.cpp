#include "replay/seeker/questions/description/line_description.h"

#include "replay/seeker/mechanisms/lines/line_resolver.h"
#include "replay/seeker/questions/description/json.h"

#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <filesystem>
#include <span>

namespace stopline::description {

namespace {

bool isCompiledFrom(Dwarf_Die unit, const std::filesystem::path& file) {
    return std::filesystem::path(names::textOf(unit, DW_AT_name)).filename() == file.filename();
}

/// Only a file that no unit is named after, such as a header, needs the line tables of all units.
seek::LineTable::Part partFor(seek::ProgramImage& image, const std::string& file,
                              const std::vector<std::uint64_t>& known) {
    const auto isLikely = [file, known](const seek::LineTable::Unit& unit) {
        Dwarf_Die root = unit.root;
        const bool isFromLinker = names::textOf(unit.content, DW_AT_name) == "<artificial>"; // with -flto
        return isFromLinker || isCompiledFrom(unit.content, file) ||
               std::ranges::any_of(
                   known, [&](std::uint64_t address) { return dwarf_haspc(&root, address - unit.bias) > 0; });
    };
    for (Dwfl_Module* module : image.ownModules()) {
        Dwarf_Addr bias = 0;
        for (Dwarf_Die* unit = nullptr; (unit = dwfl_module_nextcu(module, unit, &bias)) != nullptr;) {
            if (isCompiledFrom(*unit, file)) {
                return {.file = file, .wantsUnit = isLikely};
            }
        }
    }
    return {.file = file};
}

Json describeStop(std::uint64_t address, const seek::FunctionCopy::Stop& stop,
                  const seek::LineTable::Rows& rows) {
    std::set<std::uint64_t> inside;
    for (const seek::LineTable::Code& code : rows) {
        if (stop.from <= code.begin && code.begin <= stop.to) {
            inside.insert(code.begin);
        }
    }
    std::vector<Json> addresses;
    std::ranges::transform(inside, std::back_inserter(addresses), jsonNumber);
    return jsonObject({{"address", jsonNumber(address)},
                       {"from", jsonNumber(stop.from)},
                       {"to", jsonNumber(stop.to)},
                       {"rows", jsonList(addresses)}});
}

} // namespace

std::string describeLine(const std::vector<std::string>& words) try {
    const int pid = std::stoi(words.at(0));
    const std::string& file = words.at(1);
    seek::ProgramImage image;
    image.map(pid);
    std::vector<std::uint64_t> known;
    std::vector<std::string> libraries;
    for (const std::string& word : std::span(words).subspan(3)) {
        libraries.push_back(image.files().fileAt(known.emplace_back(std::stoull(word))));
    }
    image.readLines(pid, libraries, [] {});
    const seek::LineResolver lines(image, partFor(image, file, known), [] {});
    const seek::ResolvedLine line = lines.resolve(file, std::stoi(words.at(2)), seek::HeadVisits::Entries);
    std::vector<Json> stops;
    std::string doubt;
    bool isOptimised = false;
    bool isInDoLoop = false;
    for (const seek::FunctionCopy& copy : line.copies) {
        for (const auto& [address, stop] : copy.stops()) {
            stops.push_back(describeStop(address, stop, line.rows));
            isOptimised = isOptimised || stop.scope.optimised;
            doubt = doubt.empty() && stop.scope.optimised ? copy.unrolled().doubt() : doubt;
        }
        isInDoLoop = isInDoLoop || copy.isInDoLoop();
    }
    if (stops.empty()) {
        return kJsonNull;
    }
    return jsonObject({{"file", jsonText(line.file)},
                       {"line", std::to_string(line.line)},
                       {"stops", jsonList(stops)},
                       {"optimised", jsonFlag(isOptimised)},
                       {"in_do_loop", jsonFlag(isInDoLoop)},
                       {"doubt", jsonText(doubt)}});
} catch (const std::runtime_error&) { // gdb reports a missing split file itself
    return kJsonNull;
}

} // namespace stopline::description
