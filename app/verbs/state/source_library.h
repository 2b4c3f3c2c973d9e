#pragma once

#include "app/dispatch/context.h"
#include "app/script/source_finder.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// The program's source files, as the commands of one dispatcher know them. The dispatcher owns it; see
/// Dispatcher::state().
class SourceLibrary {
  public:
    using Access = replay::Uses<replay::RankApi, replay::JobApi, replay::InspectorApi, replay::OriginApi>;

    explicit SourceLibrary(const Dispatcher& dispatcher);

    /// Sources that were compiled below `from` are found below `to`, also by `origin`.
    void map(const QString& from, const QString& to);
    /// Returns the files and functions that match, best first. It fails if there are none.
    Task<QVector<replay::SourceLocation>> search(Context& c, QString pattern);

    struct Line {
        int number = 0;
        QString text;
        bool current = false; ///< It is true if the selected frame is here.

        [[nodiscard]] QString numbered() const;
    };
    /// The result is empty if the file is not found or is too short.
    [[nodiscard]] QVector<Line> excerpt(const replay::SourceLocation& location, int around);

  private:
    Access m_session;
    SourceFinder m_finder;
    QVector<replay::SourceLocation> m_index;
    std::uint32_t m_indexedLaunch = 0;
};

} // namespace stopline::app
