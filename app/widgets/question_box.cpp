#include "app/widgets/question_box.h"

#include <QMessageBox>
#include <QPushButton>

namespace stopline::app {

QMessageBox* newQuestionBox(const replay::Question& question, const replay::NoticeApi::Answer& answer,
                            QWidget* parent) {
    auto* box =
        new QMessageBox(QMessageBox::Warning, question.title, question.text, QMessageBox::Cancel, parent);
    box->setTextFormat(Qt::PlainText);
    box->setAttribute(Qt::WA_DeleteOnClose);
    const QPushButton* proceed = box->addButton(question.acceptLabel, QMessageBox::AcceptRole);
    box->setDefaultButton(QMessageBox::Cancel);
    QObject::connect(box, &QDialog::finished, box,
                     [box, proceed, answer] { answer(box->clickedButton() == proceed); });
    return box;
}

} // namespace stopline::app
