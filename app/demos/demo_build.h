#pragma once

#include "app/demos/demo_table.h"
#include "gdbmi/base/tasks/result.h"

#include <QProcess>

#include <functional>

namespace stopline::app {

/// Copies a demo into a new folder, and compiles it there with the site's MPI. It never blocks.
class DemoBuild : public QObject {
  public:
    /// This callback gets the path of the folder. It is called once, from the event loop.
    using Done = std::function<void(const Result<QString>&)>;

    /// The folder is made in `directory`. An existing one is never touched.
    DemoBuild(Demo demo, const QString& directory, QObject* parent, Done done);
    ~DemoBuild() override;

    /// Returns the compiler's command lines, for the user to repeat after an edit.
    [[nodiscard]] QStringList commandLines() const;

  private:
    [[nodiscard]] Status planCommands();
    [[nodiscard]] Status copyFiles(const QString& directory);
    void compileNext();
    void fail(const QString& problem);

    Demo m_demo;
    Done m_done;
    QString m_folder;
    QList<QStringList> m_commands;
    qsizetype m_started = 0; ///< The number of commands that have been started.
    QProcess m_compiler;
};

} // namespace stopline::app
