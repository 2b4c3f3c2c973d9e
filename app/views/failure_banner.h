#pragma once

#include "app/widgets/banner.h"
#include "replay/debugger/session/api/uses.h"

#include <QLabel>
#include <QTimer>

#include <map>

namespace stopline::app {

class Look;

/// Offers to explain a failed rank or a printed NaN. After a crash it also offers the search for memory
/// errors, and the origin of a bad address. MainWindow creates it, and its Qt parent owns it.
class FailureBanner : public Banner {
  public:
    using Access = replay::Uses<replay::RankApi, replay::MemoryApi, replay::FindingApi>;

    FailureBanner(Access session, Look* look, QWidget* parent);

  private:
    void refresh();
    [[nodiscard]] QString failureText() const;
    void scanOutput(RankId rank, int stream, const QByteArray& bytes);
    void follow(const QString& link);

    Access m_session;
    Look* m_look;
    QLabel* m_text = new QLabel(this);
    QTimer m_due{this};
    std::map<std::pair<RankId, int>, QByteArray> m_unfinished; ///< The last line of each stream.
    QString m_nan;            ///< A sentence about the first NaN that was printed.
    bool m_announced = false; ///< It is true if the Causes panel has been opened for this run.
};

} // namespace stopline::app
