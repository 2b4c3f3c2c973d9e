#include "replay/seeker/questions/data_races/site_table.h"

#include <stdexcept>

namespace stopline::races {

using translation::InstructionFacts;
using translation::Logging;

SiteId SiteTable::add(Site site) {
    if (m_sites.size() == translation::kMostSites) {
        throw std::runtime_error("its code has too many accesses");
    }
    const auto [entry, isNew] = m_ids.try_emplace(
        {site.facts.address, site.kind, site.caller, site.range.pointer}, SiteId(m_sites.size()));
    if (isNew) {
        m_sites.push_back(std::make_unique<Site>(std::move(site)));
    }
    return entry->second;
}

void SiteTable::locate(Site& site, Address code) {
    const debuginfo::CodeLine step = m_program.lineAt(code);
    const debuginfo::CodeLine inner = m_program.innermostLineAt(code);
    const debuginfo::CodeLine& line = inner.file == step.file && inner.line != 0 ? inner : step;
    std::shared_ptr<const std::string>& file = m_files[line.file];
    file = file ? file : std::make_shared<const std::string>(line.file);
    site.line = {file, line.line};
    site.mark = std::max(m_marks.at(line.file, line.line), m_marks.at(inner.file, inner.line));
}

Logging SiteTable::callLogging(const InstructionFacts& facts) {
    const LoadedCode::Function* function = m_code->functionAt(facts.address);
    if (function == nullptr || function->known.meaning == Meaning::Binds) {
        return {.mark = function != nullptr ? translation::kBindingSite : translation::kNoSite,
                .marksCaller = true};
    }
    return {add({Site::Kind::Call, {facts.address}, false, *function}), function->known.options()};
}

SiteId SiteTable::markOf(const InstructionFacts& facts) {
    constexpr std::string_view kStandard[] = {"libm.",     "libm-",     "libmvec", "libquadmath",
                                              "libatomic", "libstdc++", "libc++"};
    if (facts.usesThreadStorage) {
        return translation::kBindingSite;
    }
    if (facts.jumpTarget != 0 && m_program.hasLines(facts.address) && !m_program.hasLines(facts.jumpTarget)) {
        return add({Site::Kind::TailCall, facts});
    }
    if (!facts.writes || facts.isInFrame || m_program.hasLines(facts.address)) {
        return translation::kNoSite;
    }
    const LoadedCode::Part& part = m_code->partAt(facts.address);
    const std::string file = part.fileName();
    return part.mapping.isFile() &&
                   std::ranges::none_of(kStandard,
                                        [&](std::string_view one) { return file.starts_with(one); })
               ? add({Site::Kind::LibraryStore, {part.mapping.begin}, false, {{}, file}})
               : translation::kNoSite;
}

Logging SiteTable::logging(const InstructionFacts& facts) {
    Logging result = callLogging(facts);
    if (m_code->partAt(facts.address).role != LoadedCode::Role::Other) {
        return result;
    }
    if (result.mark == translation::kNoSite) {
        result.mark = markOf(facts);
        result.marksCaller = false;
    }
    const bool isOwn = (facts.bytes != 0 || facts.isUndecoded) && m_program.hasLines(facts.address);
    // libatomic loads and stores with ordinary instructions, also for 16 bytes.
    const bool inLibatomic = facts.bytes != 0 && !facts.isInFrame && facts.fixedAddress == 0 &&
                             m_code->partAt(facts.address).fileName().starts_with("libatomic");
    if (facts.usesThreadStorage || !(isOwn || inLibatomic || (facts.isLocked && facts.bytes != 0))) {
        return result;
    }
    if (facts.block != InstructionFacts::Block::None) {
        const Meaning meaning = facts.block == InstructionFacts::Block::Copy ? Meaning::Copy : Meaning::Fill;
        return {add({Site::Kind::Call, facts, false, {{meaning, 4}, {}}})};
    }
    if (facts.fixedAddress != 0 && !m_code->partAt(facts.fixedAddress).mapping.writable) {
        return result;
    }
    if (m_skipsOwnStacks && facts.isInFrame && !facts.isLocked) {
        return result;
    }
    result.skipsOwnStack = m_skipsOwnStacks;
    Site site{Site::Kind::Access, facts};
    if (isOwn) {
        locate(site, facts.address);
    }
    if (facts.isLocked && site.line.second != 0) {
        m_lockedLines.insert(site.line);
    }
    const bool isFlag = m_flags.contains(facts.address);
    const bool isMarked =
        inLibatomic || (site.mark >= LineMark::OpenMpUpdate && facts.bytes != 0 &&
                        facts.bytes <= (site.mark == LineMark::Atomic ? 2 : 1) * sizeof(Address));
    site.isAtomic = facts.isLocked || facts.startsUpdate || isMarked || isFlag;
    const bool orders =
        isFlag || (facts.isLocked ? !facts.updatesFloat : isMarked && site.mark != LineMark::OpenMpUpdate);
    const bool onlyCounts =
        facts.ignoresResult || site.mark == LineMark::OpenMpUpdate || site.mark == LineMark::Directive;
    if (orders && facts.writes) {
        result.before = add({Site::Kind::Release});
    }
    if (orders && facts.reads && (isFlag || !onlyCounts)) {
        result.after = add({Site::Kind::Acquire});
    }
    if (isOwn && !m_discardedLoads.contains(facts.address)) {
        result.isSampled = !facts.writes && facts.bytes > sizeof(Address) && !facts.isInFrame;
        result.access = add(std::move(site));
    }
    return result;
}

SiteId SiteTable::accessIn(SiteId call, std::uint8_t argument, SiteId named, Address caller) {
    const Site& function = *m_sites[call];
    if (const auto known = m_ids.find({function.facts.address, Site::Kind::Access, caller, argument});
        known != m_ids.end()) {
        return known->second;
    }
    Site site{Site::Kind::Access,
              {function.facts.address},
              false,
              m_sites[named]->function,
              caller,
              m_ids.contains({caller - 1, Site::Kind::TailCall, 0, 0}),
              {0, argument, function.function.known.a}};
    site.facts.writes = argument == 1 && function.function.known.meaning <= Meaning::Fill;
    site.facts.reads = !site.facts.writes;
    locate(site, caller != 0 ? caller - 1 : function.facts.address);
    return add(std::move(site));
}

} // namespace stopline::races
