#pragma once

#include "replay/debugger/session/api/notice_api.h"

class QMessageBox;
class QWidget;

namespace stopline::app {

/// Creates a dialog in which Enter and Esc both answer no. The caller opens it, and it deletes itself.
[[nodiscard]] QMessageBox* newQuestionBox(const replay::Question& question,
                                          const replay::NoticeApi::Answer& answer, QWidget* parent);

} // namespace stopline::app
