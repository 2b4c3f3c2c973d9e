#pragma once

#include "app/dap/client.h"
#include "app/dap/launch_config.h"
#include "app/script/source_finder.h"

#include <QHash>

namespace stopline::app::dap {

/// Translates between the file names of the debug information and those of the client. They differ if the
/// sources have moved, or if the client reaches them through a symbolic link.
class SourcePaths {
  public:
    explicit SourcePaths(const Client& client) : m_client(client) {}

    void configure(const LaunchConfig& config);
    [[nodiscard]] const SourceFinder& finder() const { return m_finder; }
    /// The name by which gdb knows the client's file.
    [[nodiscard]] QString forGdb(const QString& path);
    /// The members `source`, `line` and `column`. There is no `source` if the file is not found.
    [[nodiscard]] QJsonObject position(const QString& file, int line);

  private:
    [[nodiscard]] QString forClient(const QString& file);

    const Client& m_client;
    SourceFinder m_finder{false};
    QString m_directory;
    QVector<std::pair<QString, QString>> m_sourceMap;
    QHash<QString, QString> m_clientNames; ///< by canonical path
    QHash<QString, QString> m_gdbNames;    ///< by canonical path, of files that were found elsewhere
};

} // namespace stopline::app::dap
