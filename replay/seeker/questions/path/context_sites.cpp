#include "replay/seeker/questions/path/context_sites.h"

#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/search/fatal_calls.h"

#include <algorithm>

namespace stopline::path {

using Branch = flow::Instruction::Branch;

ContextSites::ContextSites(SourcePlaces& places, const process::ProcessMemory& memory,
                           const seek::PathRequest& request)
    : m_places(places), m_memory(memory), m_request(request), m_hasCode(request.lines.size()) {
    for (std::size_t level = 0; level < request.lines.size(); ++level) {
        addLevel(level);
    }
    m_levelsWithCode = std::size_t(std::ranges::find(m_hasCode, false) - m_hasCode.begin());
    for (const auto& [function, seeds] : m_seeds) {
        addDecisions(*function, seeds);
    }
    // A return must be recorded before a call or statement at the same address.
    std::ranges::stable_sort(m_sites, {}, [](const Site& site) {
        return std::pair(site.address, site.kind != Site::Kind::Return);
    });
    if (m_sites.size() > UINT16_MAX) {
        throw seek::SearchError("has too many branches on the way to that statement");
    }
}

std::optional<std::size_t> ContextSites::match(Address address, std::size_t level) {
    const seek::SourceStack& frames = m_places.framesAt(address);
    if (frames.empty() || frames.size() > level + 1) {
        return std::nullopt;
    }
    const std::size_t first = level + 1 - frames.size();
    const bool equal = std::ranges::equal(frames, std::span(m_request.lines).subspan(first, frames.size()),
                                          [](const seek::SourceFrame& frame, const seek::LineRange& lines) {
                                              return lines.holds(frame.file, frame.line);
                                          });
    return equal ? std::optional(first) : std::nullopt;
}

void ContextSites::addLevel(std::size_t level) {
    const seek::LineRange& lines = m_request.lines[level];
    const bool isLast = level + 1 == m_request.lines.size();
    for (const seek::Function* function : m_places.functionsWith(lines)) {
        std::vector<Address> chosen;
        std::vector<Address> rows; // for a statement without the requested instruction
        std::size_t outermost = SIZE_MAX;
        for (const flow::Instruction* one : m_code.instructionsOf(m_memory, *function)) {
            const seek::Row& row = function->rowAt(one->address);
            const bool leaves = one->branch == Branch::Call ||
                                (one->branch == Branch::Jump && one->target() != 0 &&
                                 one->target() - function->begin >= function->end - function->begin);
            const bool wanted = isLast ? one->name == m_request.instruction : leaves;
            const bool marksLine = isLast && row.address == one->address && lines.holds(*row.file, row.line);
            const auto first = wanted || marksLine ? match(one->address, level) : std::nullopt;
            if (!first) {
                continue;
            }
            outermost = std::min(outermost, *first);
            std::fill(m_hasCode.begin() + std::ptrdiff_t(*first),
                      m_hasCode.begin() + std::ptrdiff_t(level + 1), true);
            (wanted ? chosen : rows).push_back(one->address);
            if (wanted) {
                m_sites.push_back(
                    {isLast ? Site::Kind::Target : Site::Kind::Call, one->address, *first, level + 1});
            }
            if (wanted && !isLast && one->branch == Branch::Call) {
                m_sites.push_back({Site::Kind::Return, one->next, *first, level + 1});
            }
        }
        if (outermost != SIZE_MAX) {
            const seek::Function* hot = m_places.hotPartOf(*function);
            Seeds& seeds = m_seeds[hot];
            seeds.coldPart = hot != function ? function : seeds.coldPart;
            seeds.level = std::min(seeds.level, outermost);
            std::ranges::copy(chosen.empty() ? rows : chosen, std::back_inserter(seeds.addresses));
        }
    }
}

int ContextSites::lineAfter(const seek::Function& function, Address address,
                            const seek::SourceFrame& branch) {
    constexpr int kMostInstructions = 40;
    for (int i = 0; i < kMostInstructions && function.begin <= address && address < function.end; ++i) {
        const flow::Instruction* one = m_code.at(m_memory, address);
        if (one == nullptr) {
            break;
        }
        const seek::SourceStack& frames = m_places.framesAt(address);
        const auto own = std::ranges::find(frames, branch.function, &seek::SourceFrame::function);
        if (own != frames.end() && own->line != branch.line) {
            return own->line;
        }
        if (one->branch == Branch::Jump && one->fallsThrough) {
            break;
        }
        address = one->fallsThrough ? one->next : one->target();
    }
    return branch.line;
}

void ContextSites::addDecisions(const seek::Function& function, const Seeds& seeds) {
    const auto codeOf = [this](const seek::Function& part) {
        return seek::DetourView(m_memory).code(part.begin, part.end - part.begin);
    };
    std::map<Address, std::string> code{{function.begin, codeOf(function)}};
    if (const seek::Function* cold = seeds.coldPart) {
        code[cold->begin] = codeOf(*cold);
    }
    const expression::FlowGraph graph = seek::graphWithEnds(m_memory.pid(), code, function.begin);
    for (const auto& [address, distances] : graph.branchesDeciding(seeds.addresses)) {
        const flow::Instruction* branch = m_code.at(m_memory, address);
        const seek::SourceStack& frames = m_places.framesAt(address);
        if (branch == nullptr || !branch->fallsThrough || frames.empty()) {
            continue;
        }
        for (const bool taken : {true, false}) {
            const int own = distances[taken ? 0 : 1];
            const int other = distances[taken ? 1 : 0];
            const int way = own != other ? int(own < other) : 2 + int(taken);
            const int next = lineAfter(function, taken ? branch->target() : branch->next, frames.back());
            m_sites.push_back(
                {Site::Kind::Decision, address, seeds.level, 0, taken, {frames.back(), way, next}});
        }
    }
}

} // namespace stopline::path
