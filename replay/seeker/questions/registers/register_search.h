#pragma once

#include "replay/protocol/register_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

void followHeldValue(Inquiry& inquiry, const HistorySearch& search, const OriginRequest& request,
                     Answer& answer);
void answerAboutRegisters(Inquiry& inquiry, const HistorySearch& search, const Mark& stop,
                          const RegisterRequest& request, Answer& answer);

} // namespace stopline::seek
