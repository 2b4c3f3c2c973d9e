#pragma once

#include "replay/debugger/job/stored/saved_places.h"
#include "replay/debugger/session/api/session_types.h"

#include <vector>

namespace stopline::replay {

struct Core;
class RecordSystem;
class RewindOperation;
class StopSystem;
class TravelCommands;
class VerbRules;

/// Sets the user's bookmarks and goes to them. ControlSystem owns it.
class BookmarkCommands : public QObject {
  public:
    BookmarkCommands(Core& core, RecordSystem& record, StopSystem& stops, const VerbRules& rules,
                     RewindOperation& operation, TravelCommands& travel);

    [[nodiscard]] const std::vector<UserBookmark>& all() const { return m_bookmarks; }
    [[nodiscard]] const std::vector<UserBookmark>& chain() const { return m_chain; }
    [[nodiscard]] QString whyNotAdd() const;
    void add(const QString& name, const QString& note, const ResultHandler<Unit>& done);
    /// The places at which the ranks are known to stand.
    [[nodiscard]] UserBookmark here(const QString& name, const QString& note) const;
    void remove(const QString& name);
    void goTo(const QString& name);
    /// Brings the saved ranks of an opened recording to these targets, and then to its last bookmark.
    void restore(const std::vector<Target>& ends);

  private:
    void continueToBookmark(const QString& name);

    Core& m_core;
    StopSystem& m_stops;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    TravelCommands& m_travel;
    std::vector<UserBookmark>& m_bookmarks; ///< These two belong to the execution on show.
    const std::vector<UserBookmark>& m_chain;
};

} // namespace stopline::replay
