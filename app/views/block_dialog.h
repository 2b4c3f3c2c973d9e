#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QDialog>

class QLabel;
class QTreeWidget;

namespace stopline::app {

class Look;

/// The block to which a pointer leads, with the call stacks of its allocation and its release.
/// InspectionPanels creates it, and its Qt parent owns it.
class BlockDialog : public QDialog {
  public:
    using Access = replay::Uses<replay::OriginApi, replay::FindingApi, replay::NoticeApi>;

    BlockDialog(Access session, Look* look, QWidget* parent);

    /// Searches in the shown rank. The dialog appears with the result.
    void search(const QString& expression);

  private:
    void present(const replay::PointerTarget& target);
    void addStack(const QString& heading, RankId rank, const std::vector<std::uint64_t>& addresses);

    Access m_session;
    Look* m_look;
    QLabel* m_summary;
    QTreeWidget* m_stacks;
};

} // namespace stopline::app
