#include "replay/seeker/questions/process_state/operand_names.h"

#include "gdbmi/base/process/process_maps.h"
#include "replay/protocol/untyped_names.h"
#include "replay/seeker/questions/process_state/address_namer.h"
#include "replay/seeker/questions/process_state/located_root.h"

#include <algorithm>
#include <dwarf.h>
#include <sstream>

namespace stopline::verify {

namespace {

std::vector<Root> rootsFor(const OperandRequest& request, ProcessView& process,
                           debuginfo::ProcessImage& image) {
    std::vector<Root> roots;
    std::ranges::transform(request.variables, std::back_inserter(roots),
                           [&](const auto& variable) { return rootOf(variable, process, image); });
    std::ranges::copy_if(findRoots(process, image), std::back_inserter(roots), [](const Root& root) {
        return root.kind == Root::Kind::Data || isUsersVariable(root);
    });
    return roots;
}

/// Collects the candidates, and orders them by their likeness to what the statement says.
class OperandNames {
  public:
    OperandNames(const OperandRequest& request, ProcessView& process, debuginfo::ProcessImage& image)
        : m_request(request), m_space(process.space),
          m_namer(process, image, rootsFor(request, process, image), {true, kMostPerPiece}, [] {}) {
        const auto innermost = std::ranges::find(m_namer.roots(), Root::Kind::Variable, &Root::kind);
        m_frame = innermost != m_namer.roots().end() ? innermost->frame : 0;
        for (const OperandRequest::Cell& cell : request.cells) {
            addCell(cell.address);
        }
    }

    /// The frame's own variables get a head start, since the first way to an object names its members.
    void search() {
        constexpr int kHeadStart = 1500; // pieces
        const AddressNamer::Visitor visit = [this](Candidate one) { add(std::move(one)); };
        for (const Owner owner : {Owner::Frame, Owner::File, Owner::Caller}) {
            for (std::size_t i = 0; i < m_namer.roots().size(); ++i) {
                if (ownerOf(m_namer.roots()[i]) == owner) {
                    m_namer.scanRoot(i, m_targets, visit);
                }
            }
            for (int left = kHeadStart;
                 left > 0 && (!allHave(&Findings::hasWritten) || m_namer.isInLevel()) &&
                 m_namer.advance(m_targets, visit);
                 --left) {
            }
            if (allHave(owner == Owner::Frame ? &Findings::hasWritten : &Findings::hasCertain)) {
                return;
            }
        }
        while (!allHave(&Findings::hasCertain) && m_namer.advance(m_targets, visit)) {
        }
    }

    std::string listing() {
        constexpr std::size_t kMostNames = 12;
        std::ostringstream text;
        for (const Findings& cell : m_cells) {
            std::set<std::string> listed;
            for (const auto& [rank, one] : cell.candidates) {
                const VariableNames::Named& named = one.element;
                if (listed.size() < kMostNames &&
                    listed.insert(one.root->function + ' ' + named.variable.name).second) {
                    text << one.target << '\t' << rank.isGuess << '\t' << one.root->function << '\t'
                         << (named.global ? qualifierOf(*named.global) : "") << '\t' << named.variable.name
                         << '\n';
                }
            }
        }
        return text.str();
    }

  private:
    using Candidate = AddressNamer::Candidate;
    static constexpr std::size_t kMostPerPiece = 1024;
    enum class Owner : std::uint8_t { Frame, File, Caller };
    /// Lower is better.
    struct Rank {
        bool isGuess; ///< nothing shows that the pointer and the address belong to one object
        bool isAlias; ///< a pointer into an array that is itself in sight
        bool isUnwritten;
        Owner owner;
        bool isBackwards;
        int depth;
        std::uint64_t distance;
        std::ptrdiff_t members; ///< the statement may name only the variable, with other members

        auto operator<=>(const Rank&) const = default;
    };
    struct Findings {
        std::multimap<Rank, Candidate> candidates;
        std::optional<Range> array; ///< the numbers around the address, if a variable holds it
        bool isInSight = false;     ///< that variable is no caller's
        bool isBounded = false;     ///< the target's block is one object
        bool hasCertain = false;
        bool hasWritten = false;
    };

    [[nodiscard]] Owner ownerOf(const Root& root) const {
        if (root.kind == Root::Kind::Data) {
            return Owner::File;
        }
        return root.frame > m_frame ? Owner::Caller : Owner::Frame;
    }

    [[nodiscard]] bool allHave(bool Findings::*what) const {
        for (std::size_t i = 0; i < m_cells.size(); ++i) {
            if (m_request.cells[i].isNeeded && !(m_cells[i].*what)) {
                return false;
            }
        }
        return !m_request.isThorough;
    }

    /// Finds the object around an address, and the variables that hold it.
    void addCell(Address address) {
        Findings& cell = m_cells.emplace_back();
        std::optional<Range> block = m_space.blockAt(address | 1); // a page's start would count as a block
        for (std::size_t i = 0; i < m_namer.roots().size() && !block; ++i) {
            const Root& root = m_namer.roots()[i];
            const bool reserves =
                root.kind == Root::Kind::Data || (root.kind == Root::Kind::Variable && !root.elsewhere &&
                                                  debuginfo::tagOf(*root.variable) == DW_TAG_variable);
            if (reserves && address - root.live < root.size) {
                const VariableNames::Named named = m_namer.inRoot(i, address).element;
                if (named.whole.holds(address)) {
                    block = named.whole;
                    cell.array = named.path.array.holds(address) ? named.path.array
                                                                 : Range{named.path.address, address + 1};
                    cell.isInSight = ownerOf(root) != Owner::Caller;
                }
            }
        }
        const process::Mapping* mapping = m_space.mappingAt(address);
        cell.isBounded = block.has_value();
        m_targets.push_back(
            {address, block.value_or(mapping != nullptr ? Range{mapping->begin, mapping->end} : Range()),
             address});
        for (std::size_t i = 0; i < m_namer.roots().size(); ++i) {
            const Root& root = m_namer.roots()[i];
            const bool isOpen = root.size == 0 && !root.axes.empty() && root.live <= address;
            if (address - root.live < root.size ||
                (isOpen && cell.array.value_or(m_targets.back().block).holds(root.live))) {
                Candidate candidate = m_namer.inRoot(i, address);
                candidate.target = m_cells.size() - 1;
                add(std::move(candidate));
            }
        }
    }

    /// The pointer leads into a heap block, and the address lies in another one, which may have been freed.
    /// Only malloc's header between two blocks can be taken for an overrun.
    [[nodiscard]] bool leavesBlock(Address pointer, Address address) {
        constexpr Address kHeaderBytes = 16;
        const std::optional<Range> block = m_space.blockAt(pointer | 1);
        return block && !Range{block->begin - kHeaderBytes, block->end + kHeaderBytes / 2}.holds(address);
    }

    void add(Candidate one) {
        Findings& cell = m_cells[one.target];
        const AddressNamer::Target& target = m_targets[one.target];
        const std::string& name = one.element.variable.name;
        const std::uint64_t offset = target.address - one.start;
        const bool isDirect = one.depth == 0;
        const bool indexesNumbers =
            !isDirect && one.element.path.array == target.block && one.element.extent == 0;
        const bool isInside =
            isDirect ? one.root->size != 0 : offset < std::max<std::uint64_t>(one.element.extent, 1);
        const bool isGuess = !cell.isBounded && !isInside;
        const bool isBackwards = one.start > target.address;
        const std::size_t first = std::min(name.find_first_not_of("(*"), name.size());
        const bool isWritten =
            m_request.words.contains(name.substr(first, name.find_first_of("[(.-%)", first) - first));
        const bool isInterior = !isDirect && !isInside && one.start - target.block.begin > kMostAlignment &&
                                !one.pointer.ends_with(']') && !name.ends_with(')');
        // Any pointer reaches any address with some subscript, so the two must be related.
        if (isUntyped(name) || name.starts_with("this[") || ((isGuess || isInterior) && !isWritten) ||
            (isGuess && leavesBlock(one.start, target.address)) ||
            (!isDirect && one.start == target.block.end && (cell.array || !isWritten)) ||
            (indexesNumbers && cell.array && !cell.array->holds(one.start))) {
            return;
        }
        const Owner owner = ownerOf(*one.root);
        cell.hasCertain = cell.hasCertain || !isGuess;
        cell.hasWritten = cell.hasWritten || (!isGuess && owner != Owner::Caller &&
                                              (isWritten || (isDirect && !cell.isInSight)));
        const auto distance = isBackwards ? -offset : offset;
        const Rank rank{isGuess,
                        indexesNumbers && cell.isInSight,
                        !isWritten || owner == Owner::Caller,
                        owner,
                        isBackwards,
                        one.depth,
                        isDirect ? 0 : distance,
                        std::ranges::count_if(name, [](char c) { return c == '.' || c == '>' || c == '%'; })};
        cell.candidates.emplace(rank, std::move(one));
    }

    const OperandRequest& m_request;
    AddressSpace& m_space;
    AddressNamer m_namer;
    Address m_frame = 0; ///< the innermost one with variables
    std::vector<AddressNamer::Target> m_targets;
    std::vector<Findings> m_cells;
};

} // namespace

std::string proposeOperandNames(const OperandRequest& request) {
    ProcessView process(request.pid, {request.registers});
    debuginfo::ProcessImage image;
    image.map(request.pid);
    OperandNames names(request, process, image);
    names.search();
    return names.listing();
}

} // namespace stopline::verify
