#include "replay/model/recording/recording_sites.h"

#include "gdbmi/debuginfo/build_identity.h"
#include "replay/model/recording/python_sites.h"
#include "tracelib/reader/call_sites.h"
#include "gdbmi/debuginfo/debug_file.h"

#include <algorithm>
#include <map>
#include <sys/stat.h>

namespace stopline::replay {

namespace {

SiteText textOf(const debuginfo::CodeLine& line) {
    SiteText text{line.file, line.line, line.function, line.approximate};
    std::ranges::transform(line.callers, std::back_inserter(text.callers), textOf);
    return text;
}

} // namespace

BuildMatch matchBuild(const std::string& path, const std::string& build, std::int64_t notAfter,
                      std::string* now) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) {
        return BuildMatch::Missing;
    }
    const debuginfo::ElfFile file(path);
    const std::string found = debuginfo::buildOf(file);
    if (now != nullptr) {
        *now = found;
    }
    if (!build.empty()) {
        return found == build ? BuildMatch::Same : BuildMatch::Rebuilt;
    }
    const std::int64_t changed = std::int64_t{info.st_mtim.tv_sec} * 1'000'000'000 + info.st_mtim.tv_nsec;
    return debuginfo::fitsBuild(file, build) && notAfter > 0 && changed <= notAfter ? BuildMatch::Same : BuildMatch::Unknown;
}

SiteTable resolveSites(const std::set<SiteKey>& sites, std::int64_t notAfter) {
    SiteTable table;
    std::shared_ptr<debuginfo::DebugFile> file;
    const SiteKey* last = nullptr;
    for (const SiteKey& key : sites) {
        if (last == nullptr || last->path != key.path || last->build != key.build) {
            file = matchBuild(key.path, key.build, notAfter) == BuildMatch::Same ? debuginfo::DebugFile::atPath(key.path)
                                                                                 : nullptr;
            last = &key;
        }
        if (file == nullptr) {
            continue;
        }
        if (SiteText text = textOf(file->at(key.offset)); text.line > 0 || !text.function.empty()) {
            table.emplace(key, std::move(text));
        }
    }
    return table;
}

CallSites::CallSites(RecordingFile& file) : m_notAfter(file.started), m_sites(std::move(file.sites)) {
    struct Use {
        std::vector<std::int32_t> ranks;
        bool resolved = true; ///< all lines are known
    };
    using Which = std::pair<std::string, std::string>;
    const auto add = [](Use& use, std::int32_t rank) {
        if (use.ranks.empty() || use.ranks.back() != rank) {
            use.ranks.push_back(rank);
        }
    };
    std::map<Which, Use> callers;
    std::map<Which, Use> libraries;
    for (std::int32_t number = 0; number < file.rankCount(); ++number) {
        RecordedRank& rank = file.ranks[static_cast<std::size_t>(number)];
        PythonSites python;
        addPythonSites(rank.values, python);
        for (auto& [site, text] : python) {
            m_sites[{{}, {}, site}] = std::move(text);
        }
        for (const std::uint64_t address : trace::callSitesOf(rank.image)) {
            if (const CodeModule* module = moduleOf(rank.modules, CodeAddress{address}); module != nullptr) {
                Use& use = callers[{module->path, module->build}];
                add(use, number);
                use.resolved = use.resolved && m_sites.contains(siteKey(*module, CodeAddress{address}));
            }
        }
        for (const CodeModule& module : rank.modules) {
            const std::string_view name = std::string_view(module.path).substr(module.path.rfind('/') + 1);
            if (name.starts_with("libmpi.so") || name.starts_with("libmpich.so") || name.starts_with("libmpi_abi.so")) {
                add(libraries[{module.path, module.build}], number);
            }
        }
        m_modules.push_back(rank.data.version != 0 ? rank.modules : std::move(rank.modules));
    }
    for (const auto& [which, use] : callers) {
        m_callers.push_back({which.first, which.second, use.ranks});
        std::string now;
        const BuildMatch match = matchBuild(which.first, which.second, m_notAfter, &now);
        if (match == BuildMatch::Rebuilt || match == BuildMatch::Missing) {
            m_changed.push_back({which.first, which.second, now, use.resolved});
        }
    }
    for (const auto& [which, use] : libraries) {
        m_libraries.push_back({which.first, which.second, use.ranks});
    }
}

CallSites::CallSites(CallSites&& other) noexcept {
    *this = std::move(other);
}

CallSites& CallSites::operator=(CallSites&& other) noexcept {
    m_modules = std::move(other.m_modules);
    m_notAfter = other.m_notAfter;
    m_changed = std::move(other.m_changed);
    m_callers = std::move(other.m_callers);
    m_libraries = std::move(other.m_libraries);
    m_sites = std::move(other.m_sites);
    return *this;
}

SiteText CallSites::of(RankId rank, CodeAddress returnAddress) const {
    const CodeModule* module = moduleAt(rank, returnAddress);
    if (module == nullptr && trace::mayBePythonSite(returnAddress.value())) {
        const std::lock_guard guard(m_lock);
        const auto known = m_sites.find({{}, {}, returnAddress.value()});
        return known != m_sites.end() ? known->second : SiteText();
    }
    if (module == nullptr) {
        return {};
    }
    const SiteKey key = siteKey(*module, returnAddress);
    const std::lock_guard guard(m_lock);
    if (const auto known = m_sites.find(key); known != m_sites.end()) {
        return known->second;
    }
    const SiteTable found = resolveSites({key}, m_notAfter);
    return m_sites.emplace(key, found.empty() ? SiteText() : found.begin()->second).first->second;
}

const CodeModule* CallSites::moduleAt(RankId rank, CodeAddress returnAddress) const {
    const auto index = static_cast<std::size_t>(rank.value());
    return rank.value() < 0 || index >= m_modules.size() ? nullptr : moduleOf(m_modules[index], returnAddress);
}

std::string CallSites::codeText(RankId rank, CodeAddress returnAddress) const {
    const CodeModule* module = moduleAt(rank, returnAddress);
    if (module == nullptr) {
        return {};
    }
    constexpr char kDigits[] = "0123456789abcdef";
    std::string hex;
    for (std::uint64_t offset = siteKey(*module, returnAddress).offset; offset != 0 || hex.empty();
         offset /= 16) {
        hex.insert(hex.begin(), kDigits[offset % 16]);
    }
    return module->path.substr(module->path.rfind('/') + 1) + "+0x" + hex;
}

} // namespace stopline::replay
