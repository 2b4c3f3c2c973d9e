#include "replay/debugger/session/record/source_locator.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/recording/python_sites.h"

#include <QSysInfo>

namespace stopline::replay {

SourceLocator::SourceLocator(Core& core, CurrentRecording& recording, const RecordingOpener& opener)
    : m_notices(core.notices), m_recording(recording), m_opener(opener),
      m_programOf(recording.execution().programs) {}

SourceLocation SourceLocator::siteOf(RankId rank, CodeAddress address) const {
    if (address.value() == 0) {
        return {};
    }
    const auto key = std::make_pair(int(rank.value()), address.value());
    if (const auto it = m_sites.find(key); it != m_sites.end()) {
        return it->second;
    }
    SourceLocation location;
    if (const LoadedRecording* file = m_opener.file(); file != nullptr) {
        const SiteText found = file->sites.of(rank, address);
        location.file = fromNative(found.file);
        location.line = found.line;
        location.approximate = found.approximate;
        location.function = QString::fromStdString(found.function);
        if (m_opener.opened() != nullptr || location.line != 0 || !location.function.isEmpty()) {
            m_sites[key] = location;
            return location;
        }
    }
    if (trace::isPythonSite(address.value())) {
        PythonSites defined;
        addPythonSites(m_recording.execution().values.of(rank).toStdString(), defined);
        for (const auto& [site, text] : defined) {
            m_sites[{int(rank.value()), site}] = {
                fromNative(text.file), text.line, QString::fromStdString(text.function), {}};
        }
        return defined.contains(address.value()) ? m_sites[key] : location;
    }
    if (const SourceLines* lines = linesOf(rank)) {
        const SourceLine found = lines->ofReturnAddress(address);
        location = {found.file,   found.line,        found.function,
                    found.module, found.approximate, found.otherLines};
        m_sites[key] = location;
    }
    return location;
}

QString SourceLocator::moduleWithoutLines(RankId rank, CodeAddress address) const {
    const LoadedRecording* file = m_opener.file();
    const CodeModule* stored = file != nullptr ? file->sites.moduleAt(rank, address) : nullptr;
    return stored != nullptr ? fromNative(stored->path).section(u'/', -1) : siteOf(rank, address).module;
}

const SourceLines* SourceLocator::linesOf(RankId rank) const {
    const auto lines = m_symbols.find(rank);
    return lines != m_symbols.end() && lines->second->loaded() ? lines->second.get() : nullptr;
}

SourceLocation SourceLocator::sourceOf(CallRef call) const {
    const Timeline& timeline = m_recording.timeline();
    if (call.rank.value() >= timeline.rankCount() || call.call.value() >= timeline.callCount(call.rank)) {
        return {};
    }
    const Call& one = timeline.call(call);
    return siteOf(call.rank, timeline.details(call.rank, one.beginDetails).site);
}

void SourceLocator::loadLines(RankProcess* rank) {
    if (linesOf(rank->rank()) != nullptr) {
        return;
    }
    const std::string& modules = rank->link()->modules();
    if (rank->view().host.isEmpty() &&
        (modules.empty() || rank->link()->hello().host == QSysInfo::machineHostName())) {
        (m_symbols[rank->rank()] = std::make_shared<SourceLines>())->loadProcess(rank->view().pid);
        return;
    }
    std::shared_ptr<SourceLines>& lines = m_symbolsByModules[modules];
    if (!lines) {
        lines = std::make_shared<SourceLines>();
        for (const CodeModule& module : parseModules(modules)) {
            lines->addModule(module.begin, module.end, module.offset, module.path, module.build);
        }
    }
    m_symbols[rank->rank()] = lines;
}

QString SourceLocator::program(RankId rank) const {
    const auto it = m_programOf.find(rank.value());
    return it == m_programOf.end() ? QString() : it->second;
}

void SourceLocator::onProgramReplaced(RankId rank, const QString& path, bool recorded) {
    if (!recorded) { // else the recording's call sites are the old program's
        m_programOf[rank.value()] = path;
        m_symbols.erase(rank);
        m_sites.erase(m_sites.lower_bound({int(rank.value()), 0}),
                      m_sites.lower_bound({int(rank.value()) + 1, 0}));
    }
    if (recorded && m_notices.firstTime(path)) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("Rank %1 has replaced its program by %2 after it had called MPI.")
                          .arg(rankText(rank))
                          .arg(path),
                      QStringLiteral("Breakpoints work in the new program; its messages are not recorded."));
    }
}

void SourceLocator::forgetSymbols() {
    m_symbols.clear();
    m_symbolsByModules.clear();
    m_sites.clear();
}

} // namespace stopline::replay
