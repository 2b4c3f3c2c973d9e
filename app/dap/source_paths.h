#pragma once

#include "app/dap/client.h"
#include "app/dap/launch_config.h"
#include "app/script/source_finder.h"

#include <QHash>

namespace stopline::app::dap {

/// Translates between the file names of the debug information and those of the client. They differ if the
/// sources have moved, or if the client reaches them through a symbolic link. Adapter owns it.
class SourcePaths {
  public:
    explicit SourcePaths(const Client& client) : m_client(client) {}

    void configure(const LaunchConfig& config);
    [[nodiscard]] const SourceFinder& finder() const { return m_finder; }
    /// Returns the name by which gdb knows the client's file.
    [[nodiscard]] QString forGdb(const QString& path);
    /// Returns the members `source`, `line` and `column`. There is no `source` if the file is not found.
    [[nodiscard]] QJsonObject position(const QString& file, int line);

  private:
    [[nodiscard]] QString forClient(const QString& file);

    const Client& m_client;
    SourceFinder m_finder{false};
    QString m_directory;
    QVector<std::pair<QString, QString>> m_sourceMap;
    QHash<QString, QString> m_clientNames; ///< It is indexed by canonical path.
    QHash<QString, QString> m_gdbNames; ///< The names of files that were found elsewhere, by canonical path.
};

} // namespace stopline::app::dap
