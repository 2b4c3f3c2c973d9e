#include "app/source/source_watch.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_maps.h"

#include <QFile>
#include <QFileInfo>

namespace stopline::app {

using namespace replay;

namespace {
constexpr int kSettleMs = 150;

/// The file that a process of this machine has mapped at an address; its path is empty where that cannot be told.
process::Mapping fileAt(qint64 pid, quint64 address) {
    for (const process::Mapping& mapping : process::mapsOf(pid)) {
        if (mapping.begin <= address && address < mapping.end && mapping.isFile()) {
            return mapping;
        }
    }
    return {};
}

} // namespace

SourceWatch::SourceWatch(Access session, QObject* parent) : QObject(parent), m_session(session) {
    m_settle.setSingleShot(true);
    m_settle.setInterval(kSettleMs);
    connect(&m_settle, &QTimer::timeout, this, &SourceWatch::check);
    connect(&m_watcher, &QFileSystemWatcher::fileChanged, &m_settle, qOverload<>(&QTimer::start));
    const auto announce = [this] {
        check();
        emit programsChanged();
    };
    // The ranks of a large job all start in one turn of the event loop.
    auto* soon = new QTimer(this);
    soon->setSingleShot(true);
    soon->callOnTimeout(this, announce);
    connect(session.events(), &SessionEvents::rankChanged, this, [this, announce, soon](RankId rank) {
        constexpr int kManyRanks = 64;
        if (!noteProcess(rank)) {
            return;
        }
        if (m_session.ranks().rankCount() <= kManyRanks) {
            announce();
        } else if (!soon->isActive()) {
            soon->start();
        }
    });
    connect(session.events(), &SessionEvents::ranksChanged, this, &SourceWatch::noteProcesses);
    connect(session.events(), &SessionEvents::stopped, this, &SourceWatch::check);
}

SourceWatch::Stamp SourceWatch::stampOf(const QString& file) {
    const QFileInfo info(file);
    return info.isFile() ? Stamp{info.lastModified(), info.size()} : Stamp{};
}

void SourceWatch::setProgram(const QString& path) {
    m_program = path;
}

void SourceWatch::watch(const QString& file) {
    m_files.insert(file, stampOf(file));
    m_watcher.addPath(file);
}

void SourceWatch::unwatch(const QString& file) {
    m_files.remove(file);
    m_watcher.removePath(file);
}

void SourceWatch::check() {
    QStringList fresh;
    for (auto it = m_files.begin(); it != m_files.end(); ++it) {
        const Stamp now = stampOf(it.key());
        if (!now.time.isValid()) {
            continue; // about to be replaced, or gone: what has been read stays on show
        }
        if (now != it.value()) {
            it.value() = now;
            fresh << it.key();
        }
        if (!m_watcher.files().contains(it.key())) {
            m_watcher.addPath(it.key()); // an editor that saves by renaming leaves another file there
        }
    }
    for (const QString& file : std::as_const(fresh)) {
        emit changed(file);
    }
}

bool SourceWatch::noteProcess(RankId rank) {
    const qint64 pid = m_session.ranks().brief(rank).pid;
    const auto known = m_processes.constFind(rank.value());
    if (pid == (known == m_processes.cend() ? 0 : known->pid)) {
        return false;
    }
    if (pid == 0) {
        m_processes.remove(rank.value());
    } else {
        m_processes.insert(rank.value(), {pid,
                                          m_program.isEmpty() ? QDateTime() : stampOf(m_program).time,
                                          QDateTime::currentDateTime(),
                                          {}});
    }
    return true;
}

void SourceWatch::noteProcesses() {
    const int count = m_session.ranks().rankCount();
    bool others = m_processes.removeIf([count](const auto& one) { return one.key() >= count; }) > 0;
    for (int rank = 0; rank < count; ++rank) {
        others = noteProcess(RankId{rank}) || others;
    }
    if (others) {
        check();
        emit programsChanged();
    }
}

void SourceWatch::learn(RankId rank, const QString& file, quint64 address) {
    const auto process = m_processes.find(rank.value());
    if (process == m_processes.end() || process->pid != m_session.ranks().brief(rank).pid ||
        process->libraries.contains(file) || !m_session.ranks().rank(rank).host.isEmpty()) {
        return;
    }
    const process::Mapping mapping = fileAt(process->pid, address);
    const QString module = QString::fromLocal8Bit(mapping.path.c_str());
    const QString executed = QFile::symLinkTarget(QString::fromStdString(process::programLink(pid_t(process->pid))));
    if (module.isEmpty() || module == QString::fromStdString(process::withoutDeleted(executed.toStdString()))) {
        return;
    }
    // One that has been replaced or written over since is not the one that is loaded, which is older than the
    // process.
    const QDateTime now = mapping.deleted ? QDateTime() : stampOf(module).time;
    process->libraries.insert(file, {module, now.isValid() && now < process->seen ? now : process->seen});
}

QString SourceWatch::moduleOf(RankId rank, const QString& file) const {
    const auto process = m_processes.constFind(rank.value());
    const QString library = process == m_processes.cend() ? QString() : process->libraries.value(file).path;
    return library.isEmpty() ? m_program : library;
}

bool SourceWatch::newerThanProgramOf(RankId rank, const QString& file) const {
    if (replay::languageOfFile(file) == replay::LanguageId::Python) {
        return false; // a script is not built into its interpreter
    }
    const auto process = m_processes.constFind(rank.value());
    const auto stamp = m_files.constFind(file);
    // Whoever asks may have heard of a new process before this has.
    if (process == m_processes.cend() || process->pid != m_session.ranks().brief(rank).pid ||
        stamp == m_files.cend()) {
        return false;
    }
    const auto library = process->libraries.constFind(file);
    const QDateTime built = library == process->libraries.cend() ? process->built : library->built;
    return built.isValid() && stamp->time > built;
}

bool SourceWatch::builtAgain(RankId rank, const QString& file) const {
    const auto stamp = m_files.constFind(file);
    const QDateTime built = stampOf(moduleOf(rank, file)).time;
    return stamp != m_files.cend() && built.isValid() && built >= stamp->time;
}

} // namespace stopline::app
