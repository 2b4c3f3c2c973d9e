// The demos of resources/demo. Their files are compiled into the program.
#pragma once

#include <QList>
#include <QStringList>

namespace stopline::app {

struct Demo {
    QString name;
    QString summary;
    QStringList files; ///< The source comes first.
    int ranks = 4;
    QStringList arguments = {};
    bool hasOldVersion = false; ///< If it is true, NAME_old is built too, with -DOLD.

    [[nodiscard]] bool isScript() const { return files.first().endsWith(u".py"); }
    [[nodiscard]] bool isFortran() const { return files.first().endsWith(u".f90"); }
    /// Returns the program and its arguments, in the demo's folder.
    [[nodiscard]] QStringList command() const;
};

/// The first one is the default.
[[nodiscard]] const QList<Demo>& allDemos();
/// Returns null if there is none of this name.
[[nodiscard]] const Demo* findDemo(const QString& name);
/// Returns the variables that let Open MPI start more ranks than there are cores, unless the user has set
/// them.
[[nodiscard]] QList<std::pair<QString, QString>> demoEnvironment();

} // namespace stopline::app
