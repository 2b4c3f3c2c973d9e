#pragma once

#include "gdbmi/base/native/temporary_folder.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/model/timeline/background_tasks.h"

#include <QDateTime>
#include <QHash>
#include <QObject>
#include <QSet>

#include <optional>

namespace stopline::app {

/// Remembers the sources of the program that runs. After an edit, source::keptPathOf() leads to the text as
/// it was built, until the next run begins. FrontEndState owns it.
class BuildSources : public QObject {
    Q_OBJECT

  public:
    using Access = replay::Uses<replay::RankApi, replay::InspectorApi, replay::JobApi>;

    explicit BuildSources(Access session);
    ~BuildSources() override;

    /// Checks all files at once.
    void refresh();
    /// Puts the copy in place if the file has changed.
    void check(const QString& file);
    /// Returns the path of the user's file, also if `path` is a copy.
    [[nodiscard]] static QString originalOf(const QString& path);

  private:
    struct Text {
        QByteArray bytes;
        QDateTime modified;
    };

    void read(const QStringList& binaries);
    void checkAll();
    void forget();

    QSet<QString> m_binaries;     ///< The binaries whose sources have been asked for in this run.
    QHash<QString, Text> m_texts; ///< The texts of the files that are unchanged so far.
    std::optional<TemporaryFolder> m_folder;
    int m_run = 0;
    replay::BackgroundTasks m_readers; ///< This member comes last, so that the readers end first.
};

} // namespace stopline::app
