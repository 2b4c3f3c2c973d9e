#include "app/script/build_sources.h"

#include "app/script/program_path.h"
#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/source_files.h"
#include "gdbmi/source/kept_sources.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QIODevice>
#include <QSaveFile>

namespace stopline::app {

using namespace replay;

void BuildSources::refresh() {
    for (const QString& file : m_texts.keys()) {
        check(file);
    }
}

BuildSources::BuildSources(Access session) {
    connect(session.events(), &SessionEvents::timelineReplaced, this, &BuildSources::forget);
    connect(session.events(), &SessionEvents::verbsChanged, this, [this, session] {
        if (session.ranks().jobExists() && m_binaries.isEmpty()) {
            read({programPath(session.job().launch())});
        }
    });
    connect(session.events(), &SessionEvents::stopped, this, [this, session] {
        if (!m_binaries.isEmpty()) {
            read(session.inspector().ownLibraries(session.ranks().shownRank()));
            checkAll();
        }
    });
}

BuildSources::~BuildSources() {
    forget();
}

void BuildSources::forget() {
    if (m_folder && source::keptSources() == toNative(m_folder->path())) {
        source::setKeptSources({});
    }
    m_folder.reset();
    m_binaries.clear();
    m_texts.clear();
    ++m_run;
}

void BuildSources::read(const QStringList& binaries) {
    for (const QString& binary : binaries) {
        if (binary.isEmpty() || m_binaries.contains(binary)) {
            continue;
        }
        m_binaries << binary;
        m_readers.start([this, binary, run = m_run] {
            qint64 room = 64 << 20;
            QHash<QString, Text> texts;
            for (const std::string& path : debuginfo::unchangedSourcesOf(toNative(binary))) {
                if (QFile file(fromNative(path)); file.size() <= room && file.open(QIODevice::ReadOnly)) {
                    room -= file.size();
                    texts.insert(file.fileName(), {file.readAll(), QFileInfo(file).lastModified()});
                }
            }
            QMetaObject::invokeMethod(this, [this, texts, run] {
                if (run == m_run) {
                    m_texts.insert(texts);
                }
            });
        });
    }
}

/// A large program has thousands of files, perhaps on a slow file system.
void BuildSources::checkAll() {
    constexpr std::size_t kMostReaders = 4;
    if (m_readers.running() >= kMostReaders) {
        return;
    }
    m_readers.start([this, texts = m_texts] {
        for (auto one = texts.cbegin(); one != texts.cend(); ++one) {
            if (QFileInfo(one.key()).lastModified() != one->modified) {
                QMetaObject::invokeMethod(this, [this, file = one.key()] { check(file); });
            }
        }
    });
}

void BuildSources::check(const QString& file) {
    const QString path = QDir::cleanPath(file);
    if (!m_texts.contains(path) || QFileInfo(path).lastModified() == m_texts[path].modified) {
        return;
    }
    if (!m_folder && !source::keptSources().empty()) { // a recording has brought its own
        return;
    }
    if (!m_folder) {
        m_folder.emplace();
    }
    const Text text = m_texts.take(path);
    QSaveFile copy(m_folder->path() + path);
    if (m_folder->isValid() && QDir().mkpath(QFileInfo(copy.fileName()).path()) &&
        copy.open(QIODevice::WriteOnly) && copy.write(text.bytes) >= 0 && copy.commit()) {
        source::setKeptSources(toNative(m_folder->path()));
    }
}

QString BuildSources::originalOf(const QString& path) {
    const QString folder = fromNative(source::keptSources());
    return path.startsWith(folder + u'/') ? path.mid(folder.size()) : path;
}

} // namespace stopline::app
