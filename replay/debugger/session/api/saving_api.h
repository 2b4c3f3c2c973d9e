#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/job/stored/saved_places.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

#include <vector>

namespace stopline::replay {

/// Bookmarks, and saving the run with them.
class SavingApi : public Interface {
  public:
    /// The bookmarks of the execution on show, oldest first.
    [[nodiscard]] virtual const std::vector<UserBookmark>& bookmarks() const = 0;
    /// The origin chain that an opened run was saved with. goToBookmark() takes the names of its links.
    [[nodiscard]] virtual const std::vector<UserBookmark>& savedChain() const = 0;
    [[nodiscard]] virtual QString whyNoBookmark() const = 0;
    /// Names the present places of all ranks. It replaces a bookmark of that name.
    virtual Task<> addBookmark(const QString& name, const QString& note) = 0;
    virtual void removeBookmark(const QString& name) = 0;
    /// SessionEvents::operationFinished() ends the move.
    virtual void goToBookmark(const QString& name) = 0;

    /// Whether the file gets the data logs, which a good run needs.
    enum class Data { None, IfSmall, Needed };
    struct Request {
        QString file;
        /// These ranks get images. By default, as many do as can be restored together.
        std::optional<QVector<RankId>> imaged;
        std::function<void(const QString&)> progress;
        Data data = Data::None;
        QVector<OriginLink> chain = {};
        bool hasFailed = false; ///< The run has failed, so a later recording does not replace the file.
    };
    [[nodiscard]] virtual QString whyNotSave() const = 0;
    /// Returns true if a file has all events and bookmarks of the run on show.
    [[nodiscard]] virtual bool isSaved() const = 0;
    /// Gives a sentence about the file. The saving goes on when the task is destroyed.
    virtual Task<QString> save(const Request& request) = 0;
    /// Ends the saving. Its task fails, and reports no more progress.
    virtual void cancelSave() = 0;
};

} // namespace stopline::replay
