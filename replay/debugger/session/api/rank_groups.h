#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/model/timeline/place.h"

#include <QMap>
#include <QObject>

namespace stopline::replay {

/// Named sets of ranks. Core owns it.
class RankGroups : public QObject {
    Q_OBJECT
  public:
    /// Replaces a group of the same name.
    Status define(const QString& name, QVector<RankId> ranks);
    bool remove(const QString& name);
    [[nodiscard]] const QMap<QString, QVector<RankId>>& all() const { return m_groups; }

  signals:
    void changed();

  private:
    QMap<QString, QVector<RankId>> m_groups;
};

} // namespace stopline::replay
