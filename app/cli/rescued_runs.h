// Where the runs of lost connections are kept, and how the next start learns of them.
#pragma once

#include <QList>
#include <QString>

namespace stopline::app {

struct RescuedRun {
    QString file; ///< It is empty if the run could not be saved.
    QString text; ///< These sentences are for the user.
};

/// Returns the path of a private directory for one run. Creating it may have failed.
[[nodiscard]] QString createRescueFolder();
/// Replaces the earlier note on that folder. After a saved run, only the newest three stay on the disk.
void noteRescuedRun(const QString& folder, const RescuedRun& run);
/// Returns the runs that no start has offered yet, oldest first.
[[nodiscard]] QList<RescuedRun> takeRescuedRuns();

} // namespace stopline::app
