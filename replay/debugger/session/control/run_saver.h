#pragma once

#include "replay/debugger/session/api/saving_api.h"
#include "replay/debugger/session/control/bookmark_commands.h"

#include <QDateTime>

#include <vector>

namespace stopline::replay {

class JobFiles;
struct RunToSave;
class SessionSave;

/// Saves the run on show: a live job through its agents, and an opened recording as a copy. At most one save
/// is under way. ControlSystem owns it.
class RunSaver final : public SavingApi {
  public:
    RunSaver(Core& core, RecordSystem& record, StopSystem& stops, const JobFiles& files,
             const VerbRules& rules, BookmarkCommands& bookmarks);
    ~RunSaver() override;

    const std::vector<UserBookmark>& bookmarks() const override { return m_bookmarks.all(); }
    const std::vector<UserBookmark>& savedChain() const override { return m_bookmarks.chain(); }
    QString whyNoBookmark() const override { return m_bookmarks.whyNotAdd(); }
    Task<> addBookmark(const QString& name, const QString& note) override {
        return fromCallback<Unit>([=, this](const auto& done) {
            m_hasNewBookmark = true;
            m_bookmarks.add(name, note, done);
        });
    }
    void removeBookmark(const QString& name) override { m_bookmarks.remove(name); }
    void goToBookmark(const QString& name) override { m_bookmarks.goTo(name); }

    QString whyNotSave() const override;
    bool isSaved() const override;
    Task<QString> save(const Request& request) override;
    void cancelSave() override;

  private:
    [[nodiscard]] bool showsFile() const;
    [[nodiscard]] QString whyNoRun() const;
    [[nodiscard]] SavedPlaces currentPlaces(const Request& request) const;
    [[nodiscard]] bool hasWholeLogs() const;
    /// The job's serial number and its events.
    [[nodiscard]] std::pair<int, quint64> extent() const;
    [[nodiscard]] std::vector<int> imagedRanks(const Request& request, const SavedPlaces& places) const;
    [[nodiscard]] RunToSave liveRun(const Request& request) const;
    [[nodiscard]] bool isFileOfThisRun(const QString& file) const;
    void prepare(const Request& request, const ResultHandler<QString>& done);
    void begin(const Request& request, const ResultHandler<QString>& done);

    Core& m_core;
    RecordSystem& m_record;
    StopSystem& m_stops;
    const JobFiles& m_files;
    const VerbRules& m_rules;
    BookmarkCommands& m_bookmarks;
    /// It receives the signals of the save, and is null if none is under way.
    std::unique_ptr<QObject> m_request;
    std::unique_ptr<SessionSave> m_save;
    std::pair<int, quint64> m_savedExtent;
    QString m_savedFile;
    QDateTime m_savedAt; ///< This is the modification time of that file.
    bool m_hasNewBookmark = false;
};

} // namespace stopline::replay
