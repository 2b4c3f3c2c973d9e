#pragma once

#include "replay/session/api/uses.h"
#include "replay/timeline/place.h"

#include <QDockWidget>
#include <QMainWindow>
#include <QPointer>

namespace stopline::app {

class AcrossDock;
class ArrayDock;
class GroupsMenu;
class Look;
class PanelLayout;
class StacksDock;

/// The panels that look at many ranks, threads or elements. Only the merged stacks and the findings have a
/// tab by default.
class InspectionPanels : public QObject {
  public:
    InspectionPanels(replay::UsesAll session, Look* look, QMainWindow* window, PanelLayout* layout);
    /// Brings a panel to the front. A null `text` keeps its expression or option.
    void open(const QString& name, const QString& text = {}, const QVector<RankId>& ranks = {});
    [[nodiscard]] QMenu* groupsMenu() const;
    [[nodiscard]] bool busy() const;

  private:
    QMainWindow* m_window;
    StacksDock* m_stacks;
    AcrossDock* m_across;
    ArrayDock* m_array;
    GroupsMenu* m_groups;
};

} // namespace stopline::app
