#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QAbstractTableModel>

namespace stopline::app {

/// A table model with one row for each call in a list. EventsDock uses it for its page of calls.
class CallTable : public QAbstractTableModel {
  public:
    using Access = replay::Uses<replay::RecordingApi>;

    enum Column { Start, Duration, Rank, Event, Function, Peer, Tag, Size, Communicator, Source, Columns };

    CallTable(Access session, QObject* parent) : QAbstractTableModel(parent), m_session(session) {}
    void setCalls(std::vector<replay::CallRef> calls);
    [[nodiscard]] std::optional<replay::CallRef> callAt(const QModelIndex& index) const;
    /// Returns an invalid index if the call is not listed.
    [[nodiscard]] QModelIndex indexOf(std::optional<replay::CallRef> call) const;

    [[nodiscard]] int rowCount(const QModelIndex& parent) const override {
        return parent.isValid() ? 0 : int(m_calls.size());
    }
    [[nodiscard]] int columnCount(const QModelIndex& /*parent*/) const override { return Columns; }
    [[nodiscard]] QVariant data(const QModelIndex& index, int role) const override;
    [[nodiscard]] QVariant headerData(int section, Qt::Orientation orientation, int role) const override;

  private:
    [[nodiscard]] QString text(replay::CallRef ref, Column column) const;
    [[nodiscard]] QString messagesText(replay::CallRef ref, Column column) const;

    Access m_session;
    std::vector<replay::CallRef> m_calls;
};

} // namespace stopline::app
