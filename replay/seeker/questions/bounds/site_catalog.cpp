#include "replay/seeker/questions/bounds/site_catalog.h"

#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/questions/bounds/unrolled_runs.h"
#include "replay/seeker/questions/process_state/array_shape.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::bounds {

using translation::ArrayCheck;

/// Of one function.
class SiteCatalog::Analysis {
  public:
    Analysis(SiteCatalog& catalog, ProgramFile& file, Dwarf_Die function)
        : m_catalog(catalog), m_function(function), m_code(readCode(file)),
          m_types(file, function, m_context, catalog.m_holders), m_flow(m_code, m_read, m_context) {}

    void run() {
        std::vector<Site> sites;
        m_flow.forEach([&](const flow::Instruction& instruction, const ValueState& state) {
            const std::vector<Access> accesses = state.accessesOf(instruction, m_context);
            m_types.visit(instruction.address, state, accesses);
            noteFrame(instruction.address, state);
            for (const Access& access : accesses) {
                if (access.address.base >= kStatic) {
                    sites.push_back(
                        {instruction.address, instruction.next, access, state.holderOf(access.address.base),
                         access.writes ? state.wayTo(access.address.base, m_context) : std::nullopt});
                }
            }
        });
        if (m_types.isOptimised()) {
            findUnrolledRuns(sites, m_catalog.m_image);
        }
        for (Site& site : sites) {
            if (classify(site)) {
                add(std::move(site));
            }
        }
    }

  private:
    /// Also prepares the context.
    std::map<Address, std::string> readCode(const ProgramFile& file) {
        file.describe(m_context, m_read);
        std::map<Address, std::string> code;
        Dwarf_Addr base = 0;
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        for (std::ptrdiff_t next = 0; (next = dwarf_ranges(&m_function, next, &base, &begin, &end)) > 0;) {
            m_context.entry = code.empty() ? begin + file.bias() : m_context.entry;
            code[begin + file.bias()] =
                seek::DetourView(m_catalog.m_memory).code(begin + file.bias(), end - begin);
        }
        return code;
    }

    void noteFrame(Address instruction, const ValueState& state) {
        if (const Value sp = state.inRegister(processor::kSp); sp.base == kFrame && sp.offset > INT32_MIN) {
            m_frames[instruction] = {processor::kSp, sp.offset};
        }
    }

    /// Fortran passes arrays in descriptors, and OpenMP in a record. Other loaded pointers are too many.
    [[nodiscard]] bool mayBePassed(const Base& base) const {
        return base.kind == Base::Kind::Argument || base.kind == Base::Kind::Dynamic ||
               (base.kind == Base::Kind::Loaded && base.from.isExact() &&
                m_context.bases[base.from.base].kind == Base::Kind::Argument &&
                ((isFortran(m_function) && base.from.offset == 0) || names::isRegion(m_function)));
    }

    /// Returns false if the access needs no check.
    bool classify(Site& site) {
        const Value& address = site.access.address;
        const bool varies = address.isIndexed || site.access.block;
        if (address.base == kStatic || m_context.isFrame(address.base)) {
            site.kind = address.base == kStatic ? Site::Kind::Static : Site::Kind::Frame;
            site.holder = address.base == kStatic ? std::nullopt : site.holder;
            return (varies || site.isUnrolled()) && !address.isMixed() &&
                   (address.base == kStatic || site.holder);
        }
        site.runEnd = site.runBegin;
        const bool isPassed = mayBePassed(m_context.bases[address.base]);
        if (!varies && (!isPassed || address.offset == 0)) {
            return false;
        }
        site.pointee = m_types.pointeeOf(address.base);
        if (site.pointee && m_catalog.m_holders.contains(site.pointee->type)) {
            site.kind = Site::Kind::Member;
            return varies && !address.isMixed() && (site.holder || saveBase(site));
        }
        site.kind = Site::Kind::Passed;
        const bool isElement =
            site.pointee && !names::isClass(site.pointee->type) && !verify::isDescriptor(site.pointee->type);
        return isPassed && (varies || isElement) && saveBase(site);
    }

    /// A detour runs the instructions that it displaces from another address.
    [[nodiscard]] bool isDisplaced(Address instruction) const {
        const auto& [begin, bytes] = *std::prev(m_code.upper_bound(instruction));
        const Address first = std::max(begin, instruction - processor::kLongestInstruction);
        return m_read(first, instruction + 1 - first) != bytes.substr(first - begin, instruction + 1 - first);
    }

    bool saveBase(Site& site) {
        const Base& base = m_context.bases[site.access.address.base];
        const auto [known, isNew] = m_saves.try_emplace(site.access.address.base);
        std::optional<translation::PointerSave>& save = known->second;
        const bool isAfter = base.kind == Base::Kind::Loaded || base.kind == Base::Kind::Dynamic;
        if (isNew && base.reg < processor::kGeneralCount &&
            (isAfter || !m_flow.isJumpTarget(base.instruction)) &&
            m_catalog.m_pointers < translation::PointerTable::kMostPointers &&
            !isDisplaced(base.instruction)) {
            save = {m_catalog.m_pointers++,
                    {base.reg, isAfter ? 0 : base.from.offset},
                    isAfter,
                    site.kind == Site::Kind::Passed};
            if (const auto frame = m_frames.find(base.instruction);
                frame != m_frames.end() && !(isAfter && base.reg == processor::kSp)) {
                save->frame = frame->second;
            }
            m_catalog.m_checks[base.instruction].saves.push_back(*save);
        }
        site.savedAt = base.instruction;
        site.save = save.value_or(site.save);
        return save.has_value();
    }

    void add(Site site) {
        site.isOptimised = m_types.isOptimised();
        ArrayCheck check{std::uint32_t(m_catalog.m_sites.size() + 1), ArrayCheck::Kind::Absolute,
                         site.save.pointer, site.access.block, site.access.unit};
        if (site.savedAt != 0) {
            check.kind =
                site.kind == Site::Kind::Passed ? ArrayCheck::Kind::OfPointer : ArrayCheck::Kind::FromPointer;
        } else if (site.holder) {
            check.kind = ArrayCheck::Kind::FromRegister;
            check.source = site.holder->reg;
        }
        m_catalog.m_checks[site.instruction].checks.push_back(check);
        m_catalog.m_sites.push_back(std::move(site));
    }

    SiteCatalog& m_catalog;
    Dwarf_Die m_function;
    AddressFlow::Reader m_read = [this](Address at, std::uint64_t bytes) {
        return m_catalog.m_memory.read(at, bytes);
    };
    FlowContext m_context;
    std::map<Address, std::string> m_code;
    PointerTypes m_types;
    AddressFlow m_flow;
    std::unordered_map<Address, Holder> m_frames; ///< by instruction
    std::map<BaseId, std::optional<translation::PointerSave>> m_saves;
};

ProgramFile* SiteCatalog::fileAt(Address address) {
    for (Dwfl_Module* module : m_files.empty() ? m_image.ownModules() : std::vector<Dwfl_Module*>()) {
        m_files.emplace_back(module);
    }
    const auto found = std::ranges::find_if(
        m_files, [address](const ProgramFile& one) { return one.extent().holds(address); });
    return found != m_files.end() ? &*found : nullptr;
}

const translation::ArrayChecks* SiteCatalog::checksAt(Address instruction) {
    if (const seek::Function* function = m_image.functionAt(instruction);
        function != nullptr && m_analysed.insert(function).second) {
        ProgramFile* file = fileAt(instruction);
        const auto entry = file != nullptr ? m_image.files().functionAt(instruction) : std::nullopt;
        if (entry && m_analysed.insert(entry->addr).second) {
            Analysis(*this, *file, *entry).run();
        }
    }
    const auto found = m_checks.find(instruction);
    return found != m_checks.end() ? &found->second : nullptr;
}

} // namespace stopline::bounds
