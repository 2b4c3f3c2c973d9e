#pragma once

#include "replay/debugger/session/api/travel_api.h"
#include "replay/debugger/session/control/travel_commands.h"
#include "replay/debugger/session/control/undo_commands.h"

namespace stopline::replay {

/// Implements TravelApi by forwarding to TravelCommands and UndoCommands. ControlSystem owns it.
class TravelService final : public TravelApi {
  public:
    TravelService(TravelCommands& travel, UndoCommands& undo) : m_travel(travel), m_undo(undo) {}

    void go() override { m_travel.go(); }
    void goAlone() override { m_travel.goAlone(); }
    QString whyNotAlone() const override { return m_travel.whyNotAlone(); }
    void bring(const std::vector<std::optional<Place>>& places) override { m_travel.bring(places); }
    void goExact() override { m_travel.goExact(); }
    QString whyNotExact() const override { return m_travel.whyNotExact(); }
    void present() override { m_travel.present(); }
    void rollback() override { m_travel.rollback(); }
    void forward() override { m_travel.forward(); }
    void undo() override { m_undo.undo(); }
    void redo() override { m_undo.redo(); }
    void showExecution(int number) override { m_undo.showExecution(number); }
    std::optional<Cut> undoTarget() const override { return m_undo.undoTarget(); }
    std::optional<Cut> rollbackTarget() const override { return m_travel.rollbackTarget(); }

  private:
    TravelCommands& m_travel;
    UndoCommands& m_undo;
};

} // namespace stopline::replay
