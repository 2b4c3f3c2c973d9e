#include "replay/analyses/comparison/differences/ghost_fill.h"

#include "replay/debugger/chains/good_operands.h"

#include <algorithm>

namespace stopline::parting {

namespace {

/// The store or the call that has taken a cell's value out of a message; nothing if it has another origin.
std::optional<seek::Spot> unpackingOf(const RunPair& runs, RankId rank, seek::OriginRequest query) {
    constexpr int kMostCopies = 4;
    const auto isValue = [](const seek::Operand& one) { return one.role != seek::Operand::Role::Index; };
    std::optional<seek::Spot> copy;
    for (int copies = 0; copies < kMostCopies; ++copies) {
        const seek::Provenance answer = runs.ask(Run::Bad, rank, query).resultOf<seek::OriginRequest>();
        const std::vector<seek::Link>& links = answer.links;
        if (!links.empty() && links.back().kind == seek::Link::Kind::Received) {
            return links.size() > 1 ? links[links.size() - 2].spot : copy.value_or(links.back().spot);
        }
        const std::vector<seek::Operand>& operands = answer.computation.operands;
        const auto source = std::ranges::find_if(operands, isValue);
        if (links.empty() || std::ranges::count_if(operands, isValue) != 1 || !source->copied) {
            break;
        }
        copy = links.back().spot;
        query.mark = source->moment;
        query.cell = source->cell;
    }
    return std::nullopt;
}

/// The cells beside it in memory, and the nearest other elements of the stencil, which give the other axes.
std::vector<seek::OriginRequest> neighboursOf(const replay::OriginChoice& cell,
                                              const replay::OriginChain& reader) {
    constexpr std::size_t kMostNeighbours = 6;
    const seek::Address address = cell.query.cell.address;
    std::vector<seek::OriginRequest> found(2, cell.query);
    found[0].cell.address -= cell.query.cell.bytes.size();
    found[1].cell.address += cell.query.cell.bytes.size();
    for (const replay::OriginChoice& one : reader.choices) {
        if (!one.isIndex && replay::arrayOf(one) == replay::arrayOf(cell) &&
            std::max(one.query.cell.address, address) - std::min(one.query.cell.address, address) >
                cell.query.cell.bytes.size()) {
            found.push_back(one.query);
        }
    }
    std::ranges::stable_sort(found, {}, [address](const seek::OriginRequest& one) {
        return std::max(one.cell.address, address) - std::min(one.cell.address, address);
    });
    found.resize(std::min(found.size(), kMostNeighbours));
    return found;
}

} // namespace

std::optional<seek::Spot> fillThatOmits(const RunPair& runs, const replay::OriginChain& reader,
                                        std::uint64_t storedAt) {
    const replay::OriginChoice& cell = reader.choices.at(reader.differing.value());
    const std::optional<seek::Spot> own = unpackingOf(runs, cell.rank, cell.query);
    for (const seek::OriginRequest& neighbour : neighboursOf(cell, reader)) {
        // Another statement can belong to a later phase of the same exchange.
        if (auto fill = unpackingOf(runs, cell.rank, neighbour);
            fill &&
            (own ? fill->place() == own->place() && fill->event > own->event : fill->event > storedAt)) {
            return fill;
        }
    }
    return std::nullopt;
}

} // namespace stopline::parting
